import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ApiInfo, apisByKey } from '@ottla/protocol'
import { handlers, nodeHandlers, quorumHandlers } from '../src/handlers/index.ts'
import { ServedApis } from '../src/server/served-apis.ts'
import { GENERATED, table } from './table.ts'

const SCHEMA_FOLDER = 'packages/protocol/schema'

const INTRODUCTION = `The Kafka APIs that Ottla serves, generated from its handler table. The *broker* and *controller* columns give the
versions that each kind of listener serves and advertises in ApiVersions. An empty cell means that the API is not served
there.

- *Flexible* versions use compact lengths and tagged fields.
- *Unstable* versions are served only with \`unstable.api.versions.enable=true\`.
- *Forwarded* means that a broker passes the request on to the controller.
- *Cluster action* marks requests that are mainly sent between nodes. Admin clients also send DescribeQuorum, UpdateFeatures and WriteTxnMarkers.
- GetTelemetrySubscriptions and PushTelemetry are advertised only if client metrics have a receiver, such as \`otlp.endpoint\`.
- SaslHandshake and SaslAuthenticate succeed only during a login on a SASL listener.`

const NOT_SERVED = `The protocol package can encode and decode these APIs, but no listener serves them. A request for one closes the
connection.`

/** `docs/reference/apis.md`: every API of the protocol, with the versions that each kind of listener serves. */
export function apisPage(root: string): string {
  const listeners = [
    new ServedApis(handlers, { listener: 'broker', isUnstableEnabled: false }),
    new ServedApis([...nodeHandlers, ...quorumHandlers], { listener: 'controller', isUnstableEnabled: false }),
  ]
  const served: string[][] = []
  const notServed: string[][] = []
  for (const info of [...apisByKey.values()].sort((left, right) => left.key - right.key)) {
    const { link, about } = readSchema(root, info)
    const versions = listeners.map((apis) => {
      const api = apis.get(info.key)
      return api === undefined ? '' : formatRange(api.oldest, api.newest)
    })
    if (versions.every((range) => range === '')) notServed.push([String(info.key), link, about])
    else served.push([String(info.key), link, ...versions, formatFlexible(info), formatNotes(info), about])
  }
  return `${[
    `${GENERATED}\n# APIs`,
    INTRODUCTION,
    '## Served APIs',
    table(['key', 'name', 'broker', 'controller', 'flexible', 'notes', 'description'], served),
    '## APIs that are not served',
    NOT_SERVED,
    table(['key', 'name', 'description'], notServed),
  ].join('\n\n')}\n`
}

/** Reads an API's description from its schema file, because the runtime API table omits descriptions. */
function readSchema(root: string, { key, name }: ApiInfo): { link: string; about: string } {
  const prefix = `${String(key).padStart(2, '0')}-`
  const file = readdirSync(join(root, SCHEMA_FOLDER)).find((each) => each.startsWith(prefix))
  const source = file === undefined ? '' : readFileSync(join(root, SCHEMA_FOLDER, file), 'utf8')
  const about = new RegExp(`name: '${name}',\\s+about:\\s+(['"])(.*)\\1,`).exec(source)?.[2]
  if (about === undefined) throw new Error(`no schema in ${SCHEMA_FOLDER} has an about string after name: '${name}'`)
  return { link: `[${name}](../../${SCHEMA_FOLDER}/${file})`, about: about.replace(/\\(.)/g, '$1') }
}

/** Flexible versions are the ones that use version 2 of the request header. */
function formatFlexible({ latest, requestHeaderVersion }: ApiInfo): string {
  for (let version = 0; version <= latest; version += 1) if (requestHeaderVersion(version) === 2) return `${version}+`
  return ''
}

function formatNotes({ latest, latestStable, forwardable, clusterAction }: ApiInfo): string {
  const notes: string[] = []
  if (forwardable) notes.push('forwarded')
  if (clusterAction) notes.push('cluster action')
  if (latest > latestStable) notes.push(`unstable: ${formatRange(latestStable + 1, latest)}`)
  return notes.join(', ')
}

function formatRange(first: number, last: number): string {
  return first === last ? String(first) : `${first}-${last}`
}
