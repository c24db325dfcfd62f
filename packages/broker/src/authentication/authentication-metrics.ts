import { defineMetrics, type MetricDefinition } from '@ottla/platform'

export const authenticationMetrics = defineMetrics({
  succeeded: counter('successful-authentication-total', 'Connections that authenticated.'),
  failed: counter('failed-authentication-total', 'Connections that failed a TLS handshake or a SASL login.'),
  renewed: counter('successful-reauthentication-total', 'Successful SASL re-authentications.'),
  notRenewed: counter('failed-reauthentication-total', 'Failed SASL re-authentications.'),
  notRenewable: counter(
    'successful-authentication-no-reauth-total',
    'SASL logins by clients that are too old to re-authenticate.',
  ),
  expired: counter(
    'expired-connections-killed-count',
    'Connections closed because they sent a request after their session expired.',
  ),
})

function counter(attribute: string, text: string): MetricDefinition {
  return {
    name: `kafka_server_socket_server_${attribute.replace(/-count$/, '-total').replaceAll('-', '_')}`,
    kind: 'counter',
    unit: 'count',
    labels: ['listener'],
    text,
    kafkaName: `kafka.server:type=socket-server-metrics,name=${attribute}`,
  }
}
