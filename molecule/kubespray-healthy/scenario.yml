says: healthy-current on the layout of Kubespray. None of its forms and defaults gives a finding.
like: healthy-current
profile: v1.31
layout: kubespray
everyday: false # only in make test-all: kubespray-incident plays a foreign layout each day
