# shellcheck shell=sh
# Refuses if a claim that disappears would take the data of its volume with it. Only with KR_ARG_MAY_OWN_CLAIMS, which
# names the objects that are to be deleted, and that are claims or may own some.
# Needs: admin.sh list.sh fields.sh
# Requires: may_own_claims
if [ -n "$KR_ARG_MAY_OWN_CLAIMS" ]; then
  kr_admin
  kr_volumes=$(kr_list "$KR_CONF" 9 '/api/v1/persistentvolumes?includeObject=Object' |
    kr_fields volume 'name=metadata.name claim=spec.claimRef.name policy=spec.persistentVolumeReclaimPolicy')
  kr_risk="the garbage collector deletes what $KR_ARG_MAY_OWN_CLAIMS owns, and a volume may then lose its claim"
  case $kr_volumes in
    *@code=200) ;;
    *) kr_refuse unread "$kr_risk. The volumes could not be listed: $(kr_list_failure "$kr_volumes")" ;;
  esac
  kr_doomed=$(printf '%s\n' "$kr_volumes" | awk -F '[ =&]' '
    /&claim=/ && !/&policy=Retain/ { if (++n <= 3) printf "%s ", $3 }
    END { if (n > 3) printf "and more " }')
  [ -z "$kr_doomed" ] ||
    kr_refuse not_retained "$kr_risk and its data: first give ${kr_doomed}the reclaim policy Retain, and run again"
fi
kr_no_obstacle
