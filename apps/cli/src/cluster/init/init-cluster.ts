/** `ottla cluster init`: plans all files first, so that a rejected run writes nothing. */
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { readTextFile } from '@ottla/app-kit/text-file'
import { SecurityConfigError } from '@ottla/security'
import {
  type Authority,
  createAuthority,
  issueKeyStore,
  parseAuthority,
} from '@ottla/security/internal/certificate-authority'
import { parseCertificates } from '@ottla/security/internal/certificate-expiry'
import { RemoteStorageError } from '@ottla/tiered-storage'
import { InputError, UsageError } from '../../errors/user-errors.ts'
import { type OutputFormat, printRows } from '../../output/format.ts'
import { printNotice } from '../../output/status-line.ts'
import { writePrivately } from '../../profile/profile-files.ts'
import {
  type Choices,
  type ClusterDescription,
  describeNewCluster,
  descriptionSchema,
  extendCluster,
  findStoreDirectory,
} from './cluster-description.ts'
import { CONTROLLER_COUNT, formatAddress, parseNodes } from './nodes.ts'
import { formatAdminProfile, formatServerSettings, nodeSubjectOf } from './settings-files.ts'
import { findRejection } from './verify-key-store.ts'

export interface InitOptions extends Choices {
  readonly directory: string
  readonly caCert?: string
  readonly caKey?: string
  readonly days: number
  readonly renew?: boolean
  readonly output: OutputFormat
}

/** Contents by path in the cluster's directory, in the order of writing. */
type Files = Map<string, string>

const DESCRIPTION = 'cluster.json'
const AUTHORITY_DAYS = 3650
const START = {
  'in-place': 'start each with: ottla broker start DIRECTORY/server.properties',
  systemd:
    "copy each directory's files to /etc/ottla on its host, give them to the user ottla, and start ottla-broker.service",
  container:
    'give each directory to the user 1000, and mount it at /mnt/shared/config, with a volume at /var/lib/kafka/data',
}

export async function initCluster(hosts: readonly string[], options: InitOptions): Promise<void> {
  try {
    await writeCluster(hosts, { ...options, directory: resolve(options.directory) })
  } catch (error) {
    if (
      error instanceof SecurityConfigError ||
      error instanceof RemoteStorageError ||
      (error instanceof Error && 'syscall' in error)
    )
      throw new InputError(error.message, { cause: error })
    throw error
  }
}

async function writeCluster(hosts: readonly string[], options: InitOptions): Promise<void> {
  const { directory, renew, days } = options
  const before = readDescription(directory)
  if (before === undefined && renew) throw new UsageError(`${directory} has no cluster to renew; name its --directory`)
  const cluster = before
    ? extendCluster(before, parseNodes(hosts), options)
    : describeNewCluster(parseNodes(hosts), options)
  if (cluster.layout === 'in-place' && /[,:${}]/.test(directory))
    throw new UsageError(
      `settings cannot name a path with any of , : $ { }, so use another --directory than ${directory}`,
    )
  const authority = findAuthority(cluster, before === undefined, options)
  const files = before ? new Map<string, string>() : planSharedFiles(cluster, authority, options)
  const read = (name: string) => files.get(name) ?? readEarlierFile(directory, name)
  const root = authority.chain.at(-1)!
  if (!parseCertificates(read('ca.pem')).some(({ publicKey }) => publicKey.equals(root.publicKey)))
    throw new InputError(
      `the cluster does not trust this authority; first add it to ca.pem in ${directory}, on all nodes and in all clients`,
    )
  const nowMs = Date.now()
  const rows = cluster.nodes.map((node, index) => {
    const id = index + 1
    const [own, keyStore] = [`node-${id}`, `node-${id}/node.pem`]
    const isNew = id > (before?.nodes.length ?? 0)
    if (isNew) {
      if (existsSync(join(directory, own))) throw new InputError(`${join(directory, own)} exists already; move it away`)
      const shared = [
        'ca.pem',
        ...(id <= CONTROLLER_COUNT ? ['secrets.properties'] : []),
        ...(cluster.store === undefined ? [] : ['store.pem', 'store.pub.pem']),
      ]
      for (const name of shared) files.set(`${own}/${name}`, read(name))
      files.set(`${own}/server.properties`, formatServerSettings(cluster, id, join(directory, own)))
    } else if (renew && existsSync(join(directory, keyStore))) files.set(`replaced/${own}-${nowMs}.pem`, read(keyStore))
    if (isNew || renew)
      files.set(keyStore, issueKeyStore(authority, { name: nodeSubjectOf(cluster), host: node.host, nowMs, days }))
    const [issued] = parseCertificates(files.get(keyStore) ?? '')
    return {
      node: id,
      address: formatAddress(node),
      change: isNew ? 'created' : renew ? 'renewed' : 'none',
      expires: issued && new Date(issued.validTo).toISOString().slice(0, 10),
      directory: join(directory, own),
    }
  })
  for (const [index, { host }] of cluster.nodes.entries()) {
    const keyStore = files.get(`node-${index + 1}/node.pem`)
    const rejection = keyStore && (await findRejection(keyStore, read('ca.pem')))
    if (rejection)
      throw new InputError(
        `the authority may not sign for ${host}: TLS rejects that certificate (${rejection}). Check the authority's name constraints, path length and key usage`,
      )
  }
  const hasNewNodes = rows.some(({ change }) => change === 'created')
  if (hasNewNodes) files.set(DESCRIPTION, `${JSON.stringify(cluster, null, 2)}\n`)
  for (const [name, text] of files) writePrivately(join(directory, name), text)
  printRows(rows, ['node', 'address', 'change', 'expires', 'directory'], options.output)
  if (hasNewNodes) printStartSteps(cluster)
  if (renew && cluster.layout !== 'in-place')
    printNotice('copy each node.pem to its host. A running node loads it by itself')
  if (before !== undefined) return
  printNotice(`log in with --command-config ${join(directory, 'admin.properties')}`)
  printNotice(
    `keep a copy of ${directory} in a safe place${cluster.store === undefined ? '' : '. Nothing in the store can be read without store.pem'}`,
  )
}

function readEarlierFile(directory: string, name: string): string {
  const path = join(directory, name)
  if (!existsSync(path))
    throw new InputError(
      `${path} is missing, and the nodes need it. Restore it from your copy of the directory, or from a node`,
    )
  return readFileSync(path, 'utf8')
}

function readPem(path: string, tool: 'x509' | 'pkey'): string {
  // Keys and certificates in DER begin with a SEQUENCE, and most have a length in the long form.
  const [tag, length = 0] = existsSync(path) ? readFileSync(path) : []
  if (tag === 0x30 && (length > 0x80 || length + 2 === statSync(path).size))
    throw new InputError(`${path} is in DER, not PEM; convert it with: openssl ${tool} -inform DER -in ${path}`)
  return readTextFile(path).text
}

function printStartSteps({ layout, store }: ClusterDescription): void {
  printNotice(`for the new nodes, ${START[layout]}`)
  const shared = findStoreDirectory(store)
  if (shared === undefined) return
  if (layout === 'container')
    printNotice(`also mount the shared directory at ${shared} in each container, writable for the user 1000`)
  if (layout === 'systemd')
    printNotice(
      `before the start, mount ${shared} on each host, writable for the user ottla. Run systemctl edit ottla-broker, and add ReadWritePaths="${shared}" under [Service]`,
    )
}

function readDescription(directory: string): ClusterDescription | undefined {
  if (!existsSync(directory) || readdirSync(directory).length === 0) return undefined
  const path = join(directory, DESCRIPTION)
  if (!existsSync(path))
    throw new InputError(`${directory} is not empty, and has no ${DESCRIPTION}; use another --directory`)
  const text = readTextFile(path).text
  try {
    return descriptionSchema.parse(JSON.parse(text))
  } catch (cause) {
    throw new InputError(`${path} is damaged, or from a newer release`, { cause })
  }
}

function findAuthority(
  { clusterId }: ClusterDescription,
  isNew: boolean,
  { caCert, caKey, directory }: InitOptions,
): Authority {
  if ((caCert === undefined) !== (caKey === undefined)) throw new UsageError('give both --ca-cert and --ca-key')
  if (isNew && caKey === undefined)
    return createAuthority({ name: `ottla-ca-${clusterId}`, nowMs: Date.now(), days: AUTHORITY_DAYS })
  if (caKey === undefined && !existsSync(join(directory, 'ca.key')))
    throw new UsageError(`${directory} has no ca.key, so name the cluster's authority with --ca-cert and --ca-key`)
  return parseAuthority(
    readPem(caCert ?? join(directory, 'ca.pem'), 'x509'),
    readPem(caKey ?? join(directory, 'ca.key'), 'pkey'),
    Date.now(),
  )
}

function planSharedFiles(cluster: ClusterDescription, { key, chain }: Authority, { caKey }: InitOptions): Files {
  const [password, root] = [randomBytes(24).toString('hex'), String(chain.at(-1))]
  const files: Files = new Map([
    ['.gitignore', '*\n'],
    ['ca.pem', root],
    ['secrets.properties', `admin.password=${password}\n`],
    ['admin.properties', formatAdminProfile(cluster, password, root)],
  ])
  if (caKey === undefined) files.set('ca.key', String(key.export({ type: 'pkcs8', format: 'pem' })))
  if (cluster.store === undefined) return files
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 3072 })
  files.set('store.pem', String(privateKey.export({ type: 'pkcs8', format: 'pem' })))
  return files.set('store.pub.pem', String(publicKey.export({ type: 'spki', format: 'pem' })))
}
