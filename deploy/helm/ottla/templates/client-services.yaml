{{- $selector := include "ottla.selector" (list . "broker") }}
apiVersion: v1
kind: Service
metadata: {{- include "ottla.metadata" (list . "broker" "bootstrap") | nindent 2 }}
spec:
  # A broker that lags is not ready, but it still serves clients. Under overload that can be true of all brokers at once.
  publishNotReadyAddresses: true
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: client, port: 9092 }

{{- with $external := .Values.external }}{{ if .enabled }}
{{- if and (ne .type "NodePort") (not .host) }}
{{- fail "external.host is required unless external.type is NodePort" }}
{{- end }}
{{- if and (ne .type "NodePort") (gt (int $.Values.brokers.replicas) 1) (not (contains "%{ordinal" .host)) }}
{{- fail "external.host must contain %{ordinal}, because each broker needs an address of its own" }}
{{- end }}
{{- if and .loadBalancerSourceRanges (ne .type "LoadBalancer") }}
{{- fail "external.loadBalancerSourceRanges needs external.type=LoadBalancer" }}
{{- end }}
{{- if and (eq .type "NodePort") (or (lt (int .firstNodePort) 30000) (gt (add .firstNodePort $.Values.brokers.replicas) 32768)) }}
{{- fail "external.firstNodePort must leave one port between 30000 and 32767 for each broker" }}
{{- end }}
{{- range $ordinal := until (int $.Values.brokers.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "ottla.metadata" (list $ "broker" (printf "external-%d" $ordinal)) | nindent 2 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ $key }}: {{ toString $value | replace "%{ordinal}" (toString $ordinal) | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  publishNotReadyAddresses: true
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- $selector | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "ottla.name" $ }}-broker-{{ $ordinal }}
  ports:
    - name: external
      port: {{ $external.port }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.firstNodePort $ordinal }}
      {{- end }}
{{- end }}
{{- end }}{{ end }}
