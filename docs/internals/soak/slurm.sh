#!/bin/sh
# Runs a million soak seeds as a Slurm array job. Each task derives its seed range from its index.
#   sbatch docs/internals/soak/slurm.sh
#SBATCH --job-name=raft-soak
#SBATCH --array=0-99
#SBATCH --cpus-per-task=8
#SBATCH --mem-per-cpu=1G
#SBATCH --time=04:00:00
#SBATCH --output=soak-%a.log
set -eu
cd "$SLURM_SUBMIT_DIR"
# Run `cargo build --profile test -p cli` before submitting the job.
first=$((SLURM_ARRAY_TASK_ID * 10000))
exec "${CARGO_TARGET_DIR:-target}/debug/cli" soak --seeds "$first..$((first + 10000))" \
    --jobs "$SLURM_CPUS_PER_TASK"
