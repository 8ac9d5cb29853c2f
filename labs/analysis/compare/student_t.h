// Confidence intervals for the mean of few values. Student's t distribution (Gosset, The Probable
// Error of a Mean, Biometrika 1908), with quantiles computed for any number of degrees of freedom.
#pragma once
#include <vector>

namespace compare {

// The probability of a value below t.
double student_cdf(double t, double degrees);
// The t below which a value lies with this probability, between 0 and 1.
double student_quantile(double probability, double degrees);

// The 95 % confidence interval for the true mean, assuming that the values come from one roughly
// normal distribution. With fewer than two values, low and high are infinite.
struct MeanInterval {
  double mean = 0, low = 0, high = 0;
};
MeanInterval mean_confidence_interval(const std::vector<double>& values);

}  // namespace compare
