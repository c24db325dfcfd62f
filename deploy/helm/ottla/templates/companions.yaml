{{- if or .Values.restProxy.user .Values.console.user }}
{{- fail "restProxy and console take no user: their callers log in as themselves" }}
{{- end }}
{{- $sections := dict "schema-registry" .Values.schemaRegistry "connect" .Values.connect "rest-proxy" .Values.restProxy "sql" .Values.sql "console" .Values.console }}
{{- $ports := dict "console" 8080 "schema-registry" 8081 "rest-proxy" 8082 "connect" 8083 "sql" 8088 }}
{{- range $component, $values := $sections }}{{ if $values.enabled }}
{{- $port := get $ports $component }}
{{- $settings := include "ottla.properties" (list (include "ottla.companionSettings" (list $ $component)) $values.config) }}
{{- if and (eq $.Values.tls.clientAuth "required") (not (contains "ssl.keystore." $settings)) }}
{{- fail (printf "tls.clientAuth is required, so %s needs a certificate: mount one with `volumes` and set its ssl.keystore settings in `config`" $component) }}
{{- end }}
{{- $workload := dict "root" $ "component" $component "values" $values "files" (dict "app.properties" $settings) "app" $component "ports" (dict "http" $port) "readiness" "/health/ready" "prepareEnv" dict }}
{{- $metadata := include "ottla.metadata" (list $ $component $component) }}
{{- $selector := include "ottla.selector" (list $ $component) }}
---
{{ include "ottla.configMap" $workload }}
---
apiVersion: v1
kind: Service
metadata: {{- $metadata | nindent 2 }}
spec:
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: http, port: {{ $port }} }
    - { name: metrics, port: 9404 }
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- $metadata | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template: {{- include "ottla.pod" $workload | nindent 4 }}
{{- end }}{{ end }}
