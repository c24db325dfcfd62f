import { Client, parseBootstrapServers, settingsByOwner } from '@ottla/client'
import type { LinkImage } from '@ottla/metadata'
import { bufferOf, DiskError, decodeText, parseProperties } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { LinkContext } from '../link-context.ts'

export type SourceAddress = Pick<LinkImage, 'name' | 'bootstrapServers'>

const REGISTRY_SETTING = /^(schema\.registry|basic\.auth|bearer\.auth)\./

/** Creates a client of a link's source. The settings in the link's file replace the `defaults`. */
export async function openSource(
  context: LinkContext,
  link: SourceAddress,
  defaults: Readonly<Record<string, number>> = {},
): Promise<Client> {
  const { client } = await readSourceSettings(context, link)
  const own = { 'client.id': `ottla-link-${link.name}-${context.brokerId}`, 'enable.metrics.push': false }
  return new Client({
    ...own,
    ...defaults,
    ...client,
    'bootstrap.servers': link.bootstrapServers,
    platform: context.platform,
  })
}

/**
 * Reads a link's file in `cluster.link.config.dir`. The file must list the link's addresses. Otherwise anyone who may
 * create a link could have the credentials sent to their own server. No error quotes the file's contents.
 */
export async function readSourceSettings(context: LinkContext, link: SourceAddress) {
  const { entries, malformed = [] } = (await readProperties(context, link.name)) ?? {}
  const all = [...(entries ?? [])]
  const { client, unknown } = settingsByOwner(all.filter(([name]) => !REGISTRY_SETTING.test(name)))
  const reject = (problem: string) =>
    new KafkaError('INVALID_CONFIG', `${link.name}.properties on broker ${context.brokerId} ${problem}`)
  if (entries?.has('config.providers')) throw reject('has config.providers, which links do not support')
  if (malformed.length > 0) throw reject('has a malformed \\u escape. Write each backslash twice')
  if (unknown[0] !== undefined) {
    const { name, nearest } = unknown[0]
    const position = all.findIndex(([each]) => each === name) + 1
    throw reject(`has an unknown setting as its entry ${position}${nearest ? `; did you mean ${nearest}?` : ''}`)
  }
  if (entries !== undefined) {
    const allowed = client['bootstrap.servers'] ? listAddresses(client['bootstrap.servers']) : []
    const other = listAddresses(link.bootstrapServers).find((address) => !allowed.includes(address))
    if (other !== undefined)
      throw reject(`must list ${other} in bootstrap.servers before its credentials are sent there`)
  }
  return {
    hasFile: entries !== undefined,
    client,
    registry: new Map(all.filter(([name]) => REGISTRY_SETTING.test(name))),
  }
}

async function readProperties({ config, platform }: LinkContext, name: string) {
  const directory = config().clusterLinkConfigDir
  if (directory === undefined) return undefined
  try {
    return parseProperties(decodeText(bufferOf(await platform.disk.readFile(`${directory}/${name}.properties`))).text)
  } catch (error) {
    if (error instanceof DiskError && error.kind === 'not-found') return undefined
    throw error
  }
}

function listAddresses(servers: string): string[] {
  return parseBootstrapServers(servers).map(({ host, port }) => `${host}:${port}`)
}
