# Comes before each hook's script. hooks.yaml sets NAME, NAMESPACE, REPLICAS, SEEDS and RECORDS.
set -euo pipefail

# Marks the volume claim of a node that a hook has drained, so that no hook removes or activates any other node.
mark=dike-drained-by

# This comes first, because Helm also shows the log of a hook that it has stopped waiting for.
# Without a number, Helm rolls back to the previous revision, even a failed one.
release="$NAME -n $NAMESPACE"
echo "If Helm fails here, upgrade again, or go back to the last good revision:"
echo "  helm rollback $release \"\$(helm history $release | awk '\$7 == \"deployed\" { print \$1 }')\" --wait --timeout 20m"

kube() { kubectl --namespace "$NAMESPACE" "$@"; }

fail() {
    echo "$*" >&2
    exit 1
}

# If a rollback's hook fails or outlasts the timeout, Helm leaves the release pending, and refuses every upgrade.
# So this records the rollback as failed in advance. A Helm that goes on writes the true outcome over it.
presume_rollback_failed() {
    local pending='{{range .items}}{{if eq .metadata.labels.status "pending-rollback"}}' records first record version stored
    pending+='{{.metadata.name}} {{.metadata.resourceVersion}} {{.data.release | base64decode}}{{"\n"}}{{end}}{{end}}'
    read -ra records <<<"$RECORDS"

    # The role cannot list Secrets, and kubectl throttles itself after ten requests.
    for ((first = 0; first < ${#records[@]}; first += 10)); do
        while read -r record version stored; do
            record_failure "$record" "$version" "$stored" ||
                echo "If this rollback fails, Helm refuses upgrades until you run: kubectl delete secret $record -n $NAMESPACE"
        done < <(kube get secret "${records[@]:first:10}" --ignore-not-found -o go-template="$pending")
    done
}

# Takes the name, the version and the content of a record of Helm, which is JSON, compressed and in Base64.
record_failure() {
    local json stored
    json=$(base64 --decode <<<"$3" | gzip --decompress) || return
    [[ $json == *'"status":"pending-rollback"'* ]] || return
    stored=$(gzip <<<"${json/'"status":"pending-rollback"'/'"status":"failed"'}" | base64 --wrap 0) || return
    kube patch secret "$1" --patch-file /dev/stdin >/dev/null \
        <<<"{\"metadata\": {\"resourceVersion\": \"$2\", \"labels\": {\"status\": \"failed\"}}, \"stringData\": {\"release\": \"$stored\"}}"
}

# Sets members to the cluster's node list, as JSON.
read_members() {
    hash dike 2>/dev/null || fail "The hook's image lacks the dike tool, which scaling down and its undoing need. No node was removed." \
        "Build the chart's hooks/Dockerfile, and upgrade with it as hookImage. A rollback cannot change that image."
    members=$(dike nodes list --json --node "$SEEDS")
}

is_member() { [[ $members == *"\"$1\""* ]]; }

