#!/usr/bin/env bash
# slurm.sh FOLDER PORT PORT: runs a Slurm cluster of one node with two CPUs on 127.0.0.1, until it gets SIGTERM.
set -eu
# The daemons listen on the address of the host's name, so they get a name of their own.
if [ "$(uname -n)" != localhost ]; then
  exec unshare --uts sh -c 'hostname localhost && exec "$@"' - "$0" "$@"
fi
cd "$1"
export PATH=$PATH:/usr/sbin SLURM_CONF=$PWD/slurm.conf
mkdir state spool
echo "CgroupPlugin=cgroup/v1" >cgroup.conf  # None is used, but version 2 would need systemd.
cat >slurm.conf.new <<END
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
SlurmctldPort=$2
SlurmdPort=$3
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
AuthInfo=socket=$PWD/munge.socket
StateSaveLocation=$PWD/state
SlurmdSpoolDir=$PWD/spool
SlurmctldPidFile=$PWD/slurmctld.pid
SlurmdPidFile=$PWD/slurmd.pid
ProctrackType=proctrack/pgid
MailProg=/bin/true
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SlurmdParameters=config_overrides
NodeName=localhost NodeAddr=127.0.0.1 CPUs=2
PartitionName=all Nodes=localhost Default=YES
END
trap 'kill -KILL $(jobs -p)' EXIT
mungekey --create --keyfile munge.key
munged --foreground --force --socket "$PWD/munge.socket" --key-file munge.key --pid-file munge.pid --seed-file munge.seed &
until [ -S munge.socket ]; do sleep 0.05; done
mv slurm.conf.new slurm.conf
slurmctld -D &
slurmd -D &
wait
