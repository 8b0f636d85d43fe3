{{- /* Mistakes that the schema cannot find, or for which it cannot give the remedy. */}}
{{- if not .Values.clusterName }}
{{- fail "clusterName is empty. Name this site, for example with --set clusterName=beijing" }}
{{- end }}
{{- if not (or .Values.registry.addresses (include "syncer.usesApi" .)) }}
{{- fail "registry.addresses is empty. Name the registry, for example with --set 'registry.addresses={http://service-center:30100}'" }}
{{- end }}
{{- if and (.Values.setup).managedBy (not (.Values.setup).secret) }}
{{- fail (printf "setup.managedBy is %s, but setup.secret is empty. Name a Secret with an invitation to its pool" .Values.setup.managedBy) }}
{{- end }}
{{- if and (include "syncer.replicated" .) .Values.service.advertise }}
{{- fail (printf "service.advertise is %s, but three syncers cannot share an address. Remove it, or set replicas to 1" .Values.service.advertise) }}
{{- end }}
{{- /* A StatefulSet with more than 52 characters gets no pods, and that of etcd adds five. */}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,46}$" .Release.Name) }}
{{- fail (printf "The release is named %s. Use at most 47 letters, digits and hyphens, and begin with a letter" .Release.Name) }}
{{- end }}
{{- /* One syncer and three differ in immutable fields, so the upgrade would fail halfway. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $hasThree := and (eq .spec.podManagementPolicy "Parallel") (contains "SYNCER_ETCD_ADDR" (toJson .spec.template)) }}
{{- if ne $hasThree (eq (int $.Values.replicas) 3) }}
{{- fail (printf "replicas cannot change to %v in an upgrade. Uninstall the release, and install it again: the copies and the volumes stay" $.Values.replicas) }}
{{- end }}
{{- end }}
