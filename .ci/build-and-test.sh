# Sourced by .ci/run and .ci/full. Builds a clean checkout with the linter on and warnings as errors.
# The caller runs the README's test command with `run_tests`, adds its own checks and ends with `finish`.
# Needs bash, git and the .NET SDK that global.json names, and on older systems a C compiler for the tests of LMDB.
# Installs the last two, and Chromium for the dashboard's test, where the system's package manager has them.
set -euo pipefail

# No build server may outlive the run: one that holds the output open would keep the caller waiting.
export MSBUILDDISABLENODEREUSE=1
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1 TERM=dumb
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

give_up() {
    echo "$1" >&2
    echo "0 passed, 0 failed"
    exit 1
}

if ! command -v dotnet >/dev/null; then
    echo "No dotnet here: installing the SDK." >&2
    { command -v apt-get >/dev/null && apt-get update -qq && apt-get install -y -qq dotnet-sdk-10.0; } >&2 ||
        give_up "The .NET 10 SDK is missing and this system's package manager has none: install it and run again."
fi

if ! command -v cc >/dev/null && command -v apt-get >/dev/null; then
    { apt-get update -qq && apt-get install -y -qq gcc libc6-dev; } >&2 || echo "No C compiler here: the tests of LMDB may be skipped." >&2
fi

if ! command -v chromium >/dev/null && command -v apt-get >/dev/null; then
    { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends chromium; } >/dev/null ||
        echo "No Chromium here: the dashboard's browser test may be skipped." >&2
fi

# A clean checkout: neither build output nor uncommitted files may help. An exported tree without history is its own checkout.
tree=$root
if git -C "$root" rev-parse --git-dir >/dev/null 2>&1; then
    [ -z "$(git -C "$root" status --porcelain)" ] || echo "Uncommitted changes are not tested." >&2
    tree=$scratch/checkout
    git clone --quiet --no-hardlinks "$root" "$tree"
fi
cd "$tree"

# The test command is the README's own, so that it cannot rot.
test_command=$(grep -m1 -oE '^dotnet test[^#]*' README.md) || give_up "README.md names no test command."

# For all builds below, so that none is made again.
export Lint=true

start=$SECONDS
dotnet restore --verbosity quiet || give_up "The restore failed."
# A compiler that is started for one project ends before profiling its own code pays.
# The build keeps all cores busy, so rare collections in the foreground cost least.
DOTNET_TieredPGO=0 DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x10000000 \
    dotnet build --no-restore --verbosity quiet -warnaserror || give_up "The build failed."
echo "Built in $((SECONDS - start)) s."

passed=0
failed=0
crash=

# The runner closes with a summary of all test projects: its last figures count.
count() { sed -nE "s/^ *$1: ([0-9]+).*/\1/p" "$scratch/run.txt" | tail -n 1; }

# run_tests [OPTION...]: adds the tests to the counts.
run_tests() {
    local start=$SECONDS status=0 successes failures
    $test_command --no-build "$@" 2>&1 | tee "$scratch/run.txt" || status=$?
    cat "$scratch/run.txt" >>"$scratch/tests.txt"
    echo "Tested in $((SECONDS - start)) s."

    successes=$(count succeeded)
    failures=$(count failed)
    failures=${failures:-0}

    # A test process that crashes may leave no failed test in the summary.
    if [ "$status" -ne 0 ] && [ "$failures" -eq 0 ]; then
        failures=1
        crash=$(sed -E 's/\x1b\[[0-9;]*m//g' "$scratch/run.txt" | grep -vE '^skipped |^ *$|\) passed \(|^Running tests|^Using launch' | tail -n 80)
    fi

    passed=$((passed + ${successes:-0}))
    failed=$((failed + failures))
}

# check NAME COMMAND...: counts the command as one test.
check() {
    local name=$1 start=$SECONDS
    shift
    if "$@"; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        echo "failed $name" >>"$scratch/tests.txt"
    fi
    echo "Ran $name in $((SECONDS - start)) s."
}

program=tests/Dike.Simulator/bin/Debug/net10.0/Dike.Simulator.dll
simulator() { DOTNET_GCgen0size=0x10000000 dotnet "$program" "$@"; }

# The same seeds every time: what fails here failed because of the change. Other seeds are for long runs.
simulate() {
    simulator --seeds "$1" --from 1 --shrink-runs 100 --trace "$scratch/simulation.trace"
}

simulate_nodes() {
    simulator "$1" --seeds "$2" "${@:3}"
}

finish() {
    # Repeated here with their messages, because the logs of failed tests can fill any window that shows only the end.
    sed -E 's/\x1b\[[0-9;]*m//g' "$scratch/tests.txt" | grep -A6 -E '^ *failed [A-Za-z]' | cut -c1-1000 || true
    [ -z "$crash" ] || printf 'A test process has ended with an error:\n%s\n' "$crash" | cut -c1-300
    echo "$passed passed, $failed failed"
    [ "$passed" -gt 0 ] && [ "$failed" -eq 0 ]
}
