// Logarithm, exponential and power using only addition, multiplication and division. Those round
// identically everywhere, whereas C library functions may differ in the last bit between machines.
// The relative error is about 1e-14.
#pragma once

namespace core {

double log(double x);              // x must be positive.
double exp(double x);              // Overflow gives infinity, underflow 0.
double power(double x, double y);  // x^y; x must be positive.

}  // namespace core
