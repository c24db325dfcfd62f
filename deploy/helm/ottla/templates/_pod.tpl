{{/*
The pod template of every workload. Takes a dict:
  root, component
  values       the workload's section of the values
  files        the content of its ConfigMap
  app          the image's name; the command is ottla-APP
  ports        names and numbers
  readiness    the path of the readiness probe
  prepareEnv   more variables for files/prepare.mjs
  isNode       a broker or controller, which has a data volume and gets whole Secrets
*/}}
{{- define "ottla.pod" -}}
{{- $all := .root.Values -}}
{{- $name := include "ottla.name" .root -}}
{{- $selector := include "ottla.selector" (list .root .component) -}}
{{- $repository := required "image.repository is required: build the images of deploy/Dockerfile and push them to your registry" $all.image.repository -}}
{{- $image := printf "%s/%s:%s" $repository .app ($all.image.tag | default .root.Chart.AppVersion) -}}
{{- $readsRack := hasKey .prepareEnv "RACK_LABEL" -}}
{{- $readsPasswords := and $all.sasl.secretName (or .isNode .values.user) -}}
metadata:
  labels:
    {{- $selector | nindent 4 }}
    {{- with .values.podLabels }}{{ toYaml . | nindent 4 }}{{ end }}
  annotations:
    checksum/settings: {{ toYaml .files | sha256sum | quote }}
    {{- with .values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- with .values.serviceAccountName | default (ternary (printf "%s-broker" $name) "" $readsRack) }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  automountServiceAccountToken: false
  {{- /* A Service named "kafka" would otherwise set KAFKA_PORT, which the apps read as a setting. */}}
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ .values.terminationGracePeriodSeconds | default 60 }}
  securityContext: {{- toYaml $all.podSecurityContext | nindent 4 }}
  {{- with $all.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- range $key, $value := pick .values "priorityClassName" "nodeSelector" "tolerations" "affinity" }}
  {{- if $value }}
  {{ $key }}: {{- toYaml $value | nindent 4 }}
  {{- end }}
  {{- end }}
  topologySpreadConstraints:
    {{- with .values.topologySpreadConstraints }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    {{- /* The scheduler ignores a constraint on machines that lack the key of another one, so zones count only with racks. */}}
    {{- range compact (list "kubernetes.io/hostname" (ternary $all.rack.nodeLabel "" $all.rack.enabled)) | uniq }}
    - topologyKey: {{ . }}
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {{- $selector | nindent 10 }}
    {{- end }}
    {{- end }}
  initContainers:
    - name: prepare
      image: {{ quote $image }}
      imagePullPolicy: {{ $all.image.pullPolicy }}
      args: [node, /etc/ottla/templates/prepare.mjs, /etc/ottla/templates, /etc/ottla/secrets, /run/ottla]
      env:
        {{- range $variable, $field := dict "POD_NAME" "metadata.name" "POD_IP" "status.podIP" "HOST_IP" "status.hostIP" "NODE_NAME" "spec.nodeName" }}
        - name: {{ $variable }}
          valueFrom: { fieldRef: { fieldPath: {{ $field }} } }
        {{- end }}
        {{- range $variable, $value := .prepareEnv }}
        - { name: {{ $variable }}, value: {{ quote $value }} }
        {{- end }}
        {{- with .values.env }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .values.envFrom }}
      envFrom: {{- toYaml . | nindent 8 }}
      {{- end }}
      resources: {{- toYaml .values.resources | nindent 8 }}
      securityContext: {{- toYaml $all.securityContext | nindent 8 }}
      volumeMounts:
        {{- include "ottla.mounts" . | trim | nindent 8 }}
        - { name: templates, mountPath: /etc/ottla/templates, readOnly: true }
        {{- if $readsPasswords }}
        - { name: sasl, mountPath: /etc/ottla/secrets/sasl, readOnly: true }
        {{- end }}
        {{- if $readsRack }}
        - { name: api, mountPath: /etc/ottla/secrets/api, readOnly: true }
        {{- end }}
  containers:
    - name: {{ .component }}
      image: {{ quote $image }}
      imagePullPolicy: {{ $all.image.pullPolicy }}
      args: [ottla-{{ .app }}, /run/ottla/app.properties]
      {{- with .values.env }}
      env: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .values.envFrom }}
      envFrom: {{- toYaml . | nindent 8 }}
      {{- end }}
      ports:
        {{- range $port, $number := .ports }}
        - { name: {{ $port }}, containerPort: {{ $number }} }
        {{- end }}
        - { name: metrics, containerPort: 9404 }
      {{- /* The apps are live from their first second, also during a long log recovery. */}}
      startupProbe:
        httpGet: { path: /health/live, port: metrics }
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 90
      livenessProbe:
        httpGet: { path: /health/live, port: metrics }
        periodSeconds: 10
        timeoutSeconds: 10
        failureThreshold: 6
      readinessProbe:
        httpGet: { path: {{ .readiness }}, port: metrics }
        periodSeconds: 5
        timeoutSeconds: 5
        failureThreshold: 2
        {{- /* Some versions of Kubernetes ignore the minReadySeconds of a StatefulSet with the Parallel policy, so the probe waits instead. */}}
        successThreshold: {{ add1 (div (add (.values.minReadySeconds | default 0 | int) 4) 5) }}
      resources: {{- toYaml .values.resources | nindent 8 }}
      securityContext: {{- toYaml $all.securityContext | nindent 8 }}
      volumeMounts:
        {{- include "ottla.mounts" . | trim | nindent 8 }}
  volumes:
    - { name: tmp, emptyDir: {} }
    - { name: settings, emptyDir: { medium: Memory } }
    - { name: templates, configMap: { name: {{ $name }}-{{ .component }} } }
    {{- with $all.tls.secretName }}
    - name: tls
      secret:
        secretName: {{ quote . }}
        {{- if not $.isNode }}
        items: [{ key: ca.crt, path: ca.crt }]
        {{- end }}
    {{- end }}
    {{- if $readsPasswords }}
    - name: sasl
      secret:
        secretName: {{ quote $all.sasl.secretName }}
        {{- with .values.user }}
        items: [{ key: {{ quote . }}, path: {{ quote . }} }]
        {{- end }}
    {{- end }}
    {{- if $readsRack }}
    - name: api
      projected:
        sources:
          - serviceAccountToken: { path: token, expirationSeconds: 600 }
          - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
    {{- end }}
    {{- with .values.volumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}

{{/* The mounts that both containers of a pod have. Takes the dict of "ottla.pod". */}}
{{- define "ottla.mounts" }}
- { name: tmp, mountPath: /tmp }
- { name: settings, mountPath: /run/ottla }
{{- if .isNode }}
- { name: data, mountPath: /var/lib/ottla }
{{- end }}
{{- if .root.Values.tls.secretName }}
- { name: tls, mountPath: /etc/ottla/secrets/tls, readOnly: true }
{{- end }}
{{- with .values.volumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Takes the dict of "ottla.pod". */}}
{{- define "ottla.configMap" -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "ottla.metadata" (list .root .component .component) | nindent 2 }}
data:
  {{- range $file, $content := .files }}
  {{ $file }}: | {{- trim $content | nindent 4 }}
  {{- end }}
  prepare.mjs: | {{- .root.Files.Get "files/prepare.mjs" | trim | nindent 4 }}
{{- end }}
