#!/usr/bin/env bash
# Usage: rollout.sh STATEFULSET [KUBECTL OPTION...]
# Replaces the outdated pods of a StatefulSet, each only while all others are ready. Exits with 0 when all are current and ready.
# It evicts them, so the disruption budget also counts a host that is drained meanwhile. It is safe to interrupt and to run again.
set -euo pipefail

name=${1:?Usage: rollout.sh STATEFULSET [KUBECTL OPTION...]}
shift
kubectl=(kubectl "$@")
said=

say() {
    if [ "$1" != "$said" ]; then
        echo "$1"
        said=$1
    fi
}

# The uid keeps a late eviction from stopping the pod's successor.
evict() {
    local answer
    if answer=$("${kubectl[@]}" create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" -f - 2>&1 <<EOF
{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "$1"}, "deleteOptions": {"preconditions": {"uid": "$2"}}}
EOF
    ); then
        say "Evicted $1."
    elif [[ $answer == *TooManyRequests* ]]; then
        say "Waiting for the disruption budget."
    elif [[ $answer != *Conflict* && $answer != *NotFound* ]]; then
        echo "$answer" >&2
        exit 1
    fi
}

# Sets unready to the names of such pods, and next to an outdated pod. An unready one comes first, so that a bad build can be rolled back.
read_pods() {
    local fields='{.metadata.uid},{.metadata.labels.controller-revision-hash},{.metadata.deletionTimestamp}'
    local ordinal pod uid revision deleted ready
    unready='' next=''
    for ((ordinal = replicas - 1; ordinal >= 0; ordinal--)); do
        pod=$("${kubectl[@]}" get pod "$name-$ordinal" --ignore-not-found -o jsonpath="$fields,{.status.conditions[?(@.type=='Ready')].status}")
        IFS=, read -r uid revision deleted ready <<<"$pod"
        if [[ $ready != True || -n $deleted ]]; then
            unready+=" $name-$ordinal"
        fi
        if [[ -n $uid && -z $deleted && $revision != "$wanted" && (-z $next || $ready != True) ]]; then
            next=$name-$ordinal next_uid=$uid
        fi
    done
}

while true; do
    state=$("${kubectl[@]}" get statefulset "$name" \
        -o jsonpath='{.metadata.namespace},{.spec.replicas},{.metadata.generation},{.status.observedGeneration},{.status.updateRevision}')
    IFS=, read -r namespace replicas generation observed wanted <<<"$state"
    read_pods
    if [[ $observed != "$generation" ]]; then
        say "Waiting for the StatefulSet controller."
    elif [[ -n $unready && $unready != " $next" ]]; then
        say "Waiting for$unready."
    elif [[ -n $next ]]; then
        evict "$next" "$next_uid"
    else
        echo "All $replicas pods run $wanted and are ready."
        exit 0
    fi
    sleep 1
done
