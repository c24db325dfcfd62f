/**
 * Stand-ins for the Kubernetes services that the chart needs: a certificate issuer and the API server's node endpoint.
 */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { CLIENTS, hostOf } from '../cluster/network.ts'
import { createVolume } from './container.ts'
import type { Files, PodEnvironment } from './pod.ts'
import { runTool } from './run-tool.ts'

const TOKEN = 'service-account-token'
const API_PORT = 6443

/** Returns the entries of a TLS Secret. `names` are subject alternative names, such as `DNS:example.com`. */
export async function issueCertificate(names: readonly string[]): Promise<Files> {
  const directory = createVolume()
  const file = (name: string) => join(directory, name)
  const request = (name: string) => [
    ...'req -x509 -newkey rsa:2048 -nodes -days 1'.split(' '),
    ...['-subj', `/CN=${name}`, '-keyout', file(`${name}.key`), '-out', file(`${name}.crt`)],
  ]
  await runTool('openssl', request('ca'))
  await runTool('openssl', [
    ...request('tls'),
    ...['-CA', file('ca.crt'), '-CAkey', file('ca.key')],
    ...['-addext', 'basicConstraints=CA:FALSE', '-addext', `subjectAltName=${names.join()}`],
  ])
  return Object.fromEntries(['ca.crt', 'tls.crt', 'tls.key'].map((name) => [name, readFileSync(file(name), 'utf8')]))
}

/** Serves `GET /api/v1/nodes/NAME` until the process ends. A node whose name ends in N is in `zone-N`. */
export async function serveNodeApi(): Promise<PodEnvironment['api']> {
  const host = hostOf(CLIENTS)
  const certificate = await issueCertificate([`IP:${host}`])
  const server = createServer({ key: certificate['tls.key'], cert: certificate['tls.crt'] }, (request, response) => {
    const ordinal = /^\/api\/v1\/nodes\/.*-(\d+)$/.exec(request.url!)?.[1]
    if (request.headers.authorization !== `Bearer ${TOKEN}`) response.writeHead(401).end()
    else if (ordinal === undefined) response.writeHead(404).end()
    else response.end(JSON.stringify({ metadata: { labels: { 'topology.kubernetes.io/zone': `zone-${ordinal}` } } }))
  })
  await once(server.listen(API_PORT, host).unref(), 'listening')
  return {
    files: { token: TOKEN, 'ca.crt': certificate['ca.crt']! },
    env: { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: `${API_PORT}` },
  }
}
