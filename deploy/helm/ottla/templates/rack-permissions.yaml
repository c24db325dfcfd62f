{{- if .Values.rack.enabled }}
{{- /* Cluster-wide objects need a name that is unique across namespaces. */}}
{{- $clusterName := printf "%s:%s:read-nodes" .Release.Namespace (include "ottla.name" .) }}
{{- $account := .Values.brokers.serviceAccountName }}
{{- if not $account }}
{{- $account = printf "%s-broker" (include "ottla.name" .) }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "ottla.metadata" (list . "broker" "broker") | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ quote $clusterName }}
  labels: {{- include "ottla.selector" (list . "broker") | nindent 4 }}
rules:
  - { apiGroups: [''], resources: [nodes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ quote $clusterName }}
  labels: {{- include "ottla.selector" (list . "broker") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $clusterName }} }
subjects:
  - { kind: ServiceAccount, name: {{ quote $account }}, namespace: {{ quote .Release.Namespace }} }
{{- end }}
