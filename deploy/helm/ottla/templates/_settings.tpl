{{/* The settings files of the apps. files/prepare.mjs fills in each %{placeholder} when a pod starts. */}}

{{/* Formats YAML settings, and the maps that override them, as a properties file. Takes (list YAML OVERRIDES...). */}}
{{- define "ottla.properties" -}}
{{- $settings := fromYaml (first .) -}}
{{- with $settings.Error }}{{ fail . }}{{ end -}}
{{- range rest . }}{{ range $name, $value := . }}{{ $_ := set $settings $name $value }}{{ end }}{{ end -}}
{{- range $name, $value := $settings }}
{{- /* toJson, because Helm would print a large integer as 6.048e+08. */}}
{{ $name }}={{ ternary (toString $value) (toJson $value) (kindIs "string" $value) | replace "\\" "\\\\" | replace "\n" "\\n" }}
{{- end -}}
{{- end }}

{{- define "ottla.keystore" -}}
{{- with .Values.tls.combinedKey }}/etc/ottla/secrets/tls/{{ . }}{{ else }}/run/ottla/keystore.pem{{ end -}}
{{- end }}

{{/* Takes (list ROOT ROLES). */}}
{{- define "ottla.nodeSettings" -}}
{{- $root := first . -}}
{{- $values := $root.Values -}}
{{- $isBroker := contains "broker" (last .) -}}
{{- $isController := contains "controller" (last .) -}}
{{- $host := printf "%%{pod}.%s" (include "ottla.host" (list $root (ternary "broker" "controller" $isBroker))) -}}
{{- $protocol := include "ottla.protocol" $root -}}

{{- /* Separate controllers have ids from 9000 on, so that a broker's id is always its ordinal. */ -}}
{{- $voterSet := ternary "controller" "broker" (eq $values.mode "separate") -}}
{{- $firstVoterId := ternary 9000 0 (eq $values.mode "separate") -}}
{{- $voters := list -}}
{{- range until (int $values.controllers.replicas) -}}
{{- $voters = append $voters (printf "%d@%s-%s-%d.%s:9093" (add $firstVoterId .) (include "ottla.name" $root) $voterSet . (include "ottla.host" (list $root $voterSet))) -}}
{{- end -}}

{{- $listeners := list -}}
{{- $advertised := list -}}
{{- $clientListeners := list "client" -}}
{{- if $isBroker -}}
{{- $listeners = list "CLIENT://:9092" "INTERNAL://:9094" -}}
{{- $advertised = list (printf "CLIENT://%s:9092" $host) (printf "INTERNAL://%s:9094" $host) -}}
{{- with $values.external }}{{ if .enabled -}}
{{- $port := ternary (printf "%%{ordinal:%d}" (int .firstNodePort)) (toString (int .port)) (eq .type "NodePort") -}}
{{- $listeners = append $listeners "EXTERNAL://:9095" -}}
{{- $advertised = append $advertised (printf "EXTERNAL://%s:%s" (.host | default "%{hostIp}") $port) -}}
{{- $clientListeners = append $clientListeners "external" -}}
{{- end }}{{ end -}}
{{- end -}}
{{- if $isController -}}
{{- $listeners = append $listeners "CONTROLLER://:9093" -}}
{{- $advertised = append $advertised (printf "CONTROLLER://%s:9093" $host) -}}
{{- end -}}

{{- $replicas := min 3 $values.brokers.replicas -}}
{{- $minIsr := max 1 (sub $replicas 1) }}
process.roles: {{ last . }}
node.id: '%{ordinal:{{ ternary 0 $firstVoterId $isBroker }}}'
listeners: {{ join "," $listeners }}
advertised.listeners: {{ join "," $advertised | quote }}
listener.security.protocol.map: CLIENT:{{ $protocol }},INTERNAL:{{ $protocol }},EXTERNAL:{{ $protocol }},CONTROLLER:{{ $protocol }}
controller.listener.names: CONTROLLER
controller.quorum.voters: {{ join "," $voters }}
{{- /* A subdirectory, because the root of a volume may hold lost+found. */}}
log.dirs: /var/lib/ottla/data
metrics.listen: ':9404'
default.replication.factor: {{ $replicas }}
min.insync.replicas: {{ $minIsr }}
min.insync.replicas.follow.file: 'true'
{{- if $isBroker }}
inter.broker.listener.name: INTERNAL
offsets.topic.replication.factor: {{ $replicas }}
transaction.state.log.replication.factor: {{ $replicas }}
transaction.state.log.min.isr: {{ $minIsr }}
share.coordinator.state.topic.replication.factor: {{ $replicas }}
share.coordinator.state.topic.min.isr: {{ $minIsr }}
{{- if $values.schemaRegistry.enabled }}
confluent.schema.registry.url: http://{{ include "ottla.host" (list $root "schema-registry") }}:8081
{{- end }}
{{- if $values.rack.enabled }}
broker.rack: '%{rack}'
{{- end }}
{{- end }}

{{- if $values.tls.secretName }}
ssl.keystore.type: PEM
ssl.keystore.location: {{ include "ottla.keystore" $root }}
ssl.truststore.type: PEM
ssl.truststore.location: /etc/ottla/secrets/tls/ca.crt
listener.name.controller.ssl.client.auth: required
{{- if $isBroker }}
listener.name.internal.ssl.client.auth: required
{{- range $clientListeners }}
listener.name.{{ . }}.ssl.client.auth: {{ $values.tls.clientAuth }}
{{- end }}
{{- end }}
{{- end }}

{{- with $values.sasl }}{{ if .secretName }}
{{- /* Nodes use PLAIN, because SCRAM credentials are in the metadata log, which a node can read only after its login. */}}
{{- $plain := "org.apache.kafka.common.security.plain.PlainLoginModule required" }}
{{- $nodeUsers := list .nodeUser .otherNodeUser | compact | uniq }}
{{- $accepted := list }}
{{- range $nodeUsers }}{{ $accepted = append $accepted (printf "\"user_%s\"=%%{password:%s}" . .) }}{{ end }}
{{- $nodeLogin := printf "%s username=%q password=%%{password:%s} %s;" $plain .nodeUser .nodeUser (join " " $accepted) }}
sasl.enabled.mechanisms: PLAIN
sasl.mechanism.controller.protocol: PLAIN
sasl.mechanism.inter.broker.protocol: PLAIN
listener.name.controller.plain.sasl.jaas.config: {{ quote $nodeLogin }}
{{- if $isBroker }}
listener.name.internal.plain.sasl.jaas.config: {{ quote $nodeLogin }}
{{- $clientLogin := ternary (printf "%s %%{plainUsers};" $plain) "org.apache.kafka.common.security.scram.ScramLoginModule required;" (eq .mechanism "PLAIN") }}
{{- range $clientListeners }}
listener.name.{{ . }}.sasl.enabled.mechanisms: {{ $values.sasl.mechanism }}
listener.name.{{ . }}.{{ lower $values.sasl.mechanism }}.sasl.jaas.config: {{ quote $clientLogin }}
{{- end }}
{{- end }}
{{- if .authorizer }}
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: User:{{ concat $nodeUsers .superUsers | join ";User:" }}
{{- end }}
{{- end }}{{ end }}
{{- end }}

{{/* How a companion connects to the brokers. Takes (list ROOT SETTING_PREFIX USER); without a user it has no login of its own. */}}
{{- define "ottla.clientSettings" -}}
{{- $root := first . -}}
{{- $prefix := index . 1 }}
{{ $prefix }}security.protocol: {{ include "ottla.protocol" $root }}
{{- with $root.Values.tls }}{{ if .secretName }}
{{ $prefix }}ssl.truststore.location: /etc/ottla/secrets/tls/ca.crt
{{- end }}{{ end }}
{{- with $root.Values.sasl }}{{ if .secretName }}
{{ $prefix }}sasl.mechanism: {{ .mechanism }}
{{- $module := ternary "plain.PlainLoginModule" "scram.ScramLoginModule" (eq .mechanism "PLAIN") }}
{{- with last $ }}
{{ $prefix }}sasl.jaas.config: org.apache.kafka.common.security.{{ $module }} required username="{{ . }}" password=%{password:{{ . }}};
{{- end }}
{{- end }}{{ end }}
{{- end }}

{{/* Takes (list ROOT COMPONENT). */}}
{{- define "ottla.companionSettings" -}}
{{- $root := first . -}}
{{- $values := $root.Values -}}
{{- $name := include "ottla.name" $root -}}
{{- $bootstrap := printf "%s:9092" (include "ottla.host" (list $root "bootstrap")) -}}
{{- $registry := printf "http://%s:8081" (include "ottla.host" (list $root "schema-registry")) -}}
{{- $replicas := min 3 $values.brokers.replicas }}
metrics.listen: ':9404'
{{- if eq (last .) "schema-registry" }}
host.name: '%{podIp}'
kafkastore.bootstrap.servers: {{ $bootstrap }}
kafkastore.topic.replication.factor: {{ $replicas }}
{{- include "ottla.clientSettings" (list $root "kafkastore." $values.schemaRegistry.user) }}
{{- else if eq (last .) "connect" }}
bootstrap.servers: {{ $bootstrap }}
rest.advertised.host.name: '%{podIp}'
group.id: connect
config.storage.topic: connect-configs
offset.storage.topic: connect-offsets
status.storage.topic: connect-status
config.storage.replication.factor: {{ $replicas }}
offset.storage.replication.factor: {{ $replicas }}
status.storage.replication.factor: {{ $replicas }}
key.converter: org.apache.kafka.connect.json.JsonConverter
value.converter: org.apache.kafka.connect.json.JsonConverter
{{- if $values.schemaRegistry.enabled }}
key.converter.schema.registry.url: {{ $registry }}
value.converter.schema.registry.url: {{ $registry }}
{{- end }}
{{- range list "" "producer." "consumer." "admin." }}
{{- include "ottla.clientSettings" (list $root . $values.connect.user) }}
{{- end }}
{{- else if eq (last .) "sql" }}
bootstrap.servers: {{ $bootstrap }}
host.name: '%{podIp}'
ksql.internal.topic.replicas: {{ $replicas }}
ksql.streams.replication.factor: {{ $replicas }}
{{- include "ottla.clientSettings" (list $root "" $values.sql.user) }}
{{- if $values.schemaRegistry.enabled }}
ksql.schema.registry.url: {{ $registry }}
{{- end }}
{{- if $values.connect.enabled }}
ksql.connect.url: http://{{ include "ottla.host" (list $root "connect") }}:8083
{{- end }}
{{- else if eq (last .) "rest-proxy" }}
bootstrap.servers: {{ $bootstrap }}
{{- include "ottla.clientSettings" (list $root "client." "") }}
{{- if $values.schemaRegistry.enabled }}
schema.registry.url: {{ $registry }}
{{- end }}
{{- else }}
bootstrap.servers: {{ $bootstrap }}
{{- include "ottla.clientSettings" (list $root "kafka." "") }}
{{- if $values.schemaRegistry.enabled }}
registry: {{ $registry }}
{{- end }}
{{- if $values.connect.enabled }}
connect: http://{{ include "ottla.host" (list $root "connect") }}:8083
{{- end }}
{{- if $values.sql.enabled }}
sql: http://{{ include "ottla.host" (list $root "sql") }}:8088
{{- end }}
{{- end }}
{{- end }}
