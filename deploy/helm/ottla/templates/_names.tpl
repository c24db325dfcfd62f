{{/* The prefix of all object names. It leaves room for "-controller", an ordinal and a revision hash. */}}
{{- define "ottla.name" -}}
{{- $name := ternary .Release.Name (printf "%s-ottla" .Release.Name) (contains "ottla" .Release.Name) -}}
{{- if gt (len $name) 41 }}{{ fail (printf "the name %s is longer than 41 characters: use a shorter release name" $name) }}{{ end -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]*$" $name) }}{{ fail (printf "%s is not a valid Service name: start the release name with a letter, and use no dots" $name) }}{{ end -}}
{{- $name -}}
{{- end }}

{{/* Takes (list ROOT COMPONENT). */}}
{{- define "ottla.selector" -}}
app.kubernetes.io/name: ottla
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes (list ROOT COMPONENT NAME_SUFFIX). */}}
{{- define "ottla.metadata" -}}
{{- $root := first . -}}
name: {{ include "ottla.name" $root }}-{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "ottla.selector" (initial .) | nindent 2 }}
  app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
  helm.sh/chart: {{ $root.Chart.Name }}-{{ $root.Chart.Version }}
{{- end }}

{{/* The DNS name of a Service. Takes (list ROOT NAME_SUFFIX). */}}
{{- define "ottla.host" -}}
{{- $root := first . -}}
{{ include "ottla.name" $root }}-{{ last . }}.{{ $root.Release.Namespace }}.svc.{{ $root.Values.clusterDomain }}
{{- end }}

{{- define "ottla.clusterId" -}}
{{- $derived := printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 16 | b64enc | trimSuffix "==" -}}
{{- .Values.clusterId | default $derived -}}
{{- end }}

{{/* The security protocol of all Kafka listeners. */}}
{{- define "ottla.protocol" -}}
{{- if .Values.sasl.secretName }}SASL_{{ end }}{{ if .Values.tls.secretName }}SSL{{ else }}PLAINTEXT{{ end -}}
{{- end }}
