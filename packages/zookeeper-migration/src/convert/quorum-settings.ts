import { createHmac } from 'node:crypto'
import {
  formatListener,
  hasSasl,
  type ListenerAddress,
  PROTOCOLS,
  parseListener,
  parseProtocolMap,
  parseVoter,
  type QuorumVoter,
  splitList,
} from '@ottla/broker-config'
import { parsePrincipals } from '@ottla/security/acl'
import { type JaasLogin, parseJaasConfig, parseJaasFile } from '@ottla/security/server'
import { type Findings, MigrationError } from '../findings.ts'
import type { Settings } from './node-settings.ts'

/** A broker whose settings are being converted. */
export interface Node {
  readonly nodeId: number
  readonly settings: Map<string, string>
}

export interface QuorumRequest {
  readonly nodes: readonly Node[]
  /** The ids of the brokers that have replicas. */
  readonly brokerIds: ReadonlySet<number>
  readonly clusterId: string
  /** The voters that the operator chose, as `ID@HOST:PORT,...`. */
  readonly controllers: string | undefined
  readonly jaas: { readonly path: string; readonly text: string } | undefined
  readonly hostName: string
  /** Resolves the references to config providers in a node's settings. */
  readonly resolve: (settings: Settings) => Settings
}

const PROTOCOL_MAP = 'listener.security.protocol.map'
const DEFAULT_MAP = PROTOCOLS.map((protocol) => `${protocol}:${protocol}`).join()
const FIRST_PORT = 9093
const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule'

/** How a broker reaches the other brokers. The controller listener gets the same protection. */
interface Link {
  readonly node: Node
  readonly listeners: readonly ListenerAddress[]
  readonly listener: ListenerAddress
  readonly advertisedHost: string
  readonly mechanism: string
  readonly login: JaasLogin | undefined
}

/** Adds the roles, the quorum and the controller listener to each node's settings, and returns the voters. */
export function addQuorum(request: QuorumRequest, findings: Findings): string {
  const links = request.nodes.map((node) => findLink(node, request))
  const voters =
    request.controllers === undefined ? chooseVoters(links, request, findings) : parseVoters(request, findings)
  const text = voters.map(({ id, host, port }) => `${id}@${host.includes(':') ? `[${host}]` : host}:${port}`).join()
  // A control plane listener is often called CONTROLLER already.
  const name = links.some(({ listeners }) => listeners.some((one) => one.name === 'CONTROLLER'))
    ? 'QUORUM'
    : 'CONTROLLER'
  for (const link of links) {
    const { nodeId, settings } = link.node
    const voter = voters.find(({ id }) => id === nodeId)
    settings.set('process.roles', voter === undefined ? 'broker' : 'broker,controller')
    settings.set('controller.quorum.voters', text)
    settings.set('controller.listener.names', name)
    const protocols = splitList(settings.get(PROTOCOL_MAP) ?? DEFAULT_MAP).filter(
      (entry) => !entry.toUpperCase().startsWith(`${name}:`),
    )
    settings.set(PROTOCOL_MAP, [...protocols, `${name}:${link.listener.securityProtocol}`].join())
    if (voter !== undefined) {
      const host = voter.host === '127.0.0.1' ? voter.host : link.listener.host.replace('0.0.0.0', '')
      settings.set('listeners', `${settings.get('listeners')},${formatListener({ name, host, port: voter.port })}`)
    }
    copySecurity(link, links, `listener.name.${name.toLowerCase()}.`, request, findings)
    if (links.length > 1 || request.brokerIds.size > 1) checkSuperUsers(link, links, request, findings)
  }
  return text
}

/**
 * With ZooKeeper, an ACL is enough for a broker. Here the ACLs are in the metadata log, which a node can read only after a
 * controller has allowed its requests, so the nodes must be super users.
 */
function checkSuperUsers({ node }: Link, links: readonly Link[], { resolve }: QuorumRequest, findings: Findings): void {
  const settings = resolve(node.settings)
  if (!settings.get('authorizer.class.name')?.trim()) return
  const superUsers = parsePrincipals(settings.get('super.users') ?? '')
  const principals = new Set(links.map(findPrincipal))
  const missing = [...principals].filter((one) => one !== undefined && !superUsers.includes(one))
  const subject = `broker ${node.nodeId}`
  const reason = 'to super.users; without ZooKeeper, an ACL does not let a node join the cluster'
  if (missing.length > 0) findings.obstacle(subject, `add ${missing.join(';')} ${reason}`)
  if (!principals.has(undefined)) return
  if (superUsers.length === 0) findings.obstacle(subject, `add the brokers' principals ${reason}`)
  else findings.note(subject, `if the brokers' principals are not among ${superUsers.join(';')}, add them ${reason}`)
}

/** Returns undefined if the principal comes from a certificate, a ticket or a token. */
function findPrincipal({ listener, mechanism, login }: Link): string | undefined {
  if (listener.securityProtocol === 'PLAINTEXT') return 'User:ANONYMOUS'
  const hasPassword = hasSasl(listener.securityProtocol) && /^(PLAIN$|SCRAM-)/.test(mechanism)
  const username = hasPassword ? login?.options.get('username') : undefined
  return username === undefined ? undefined : `User:${username}`
}

function findLink(node: Node, { jaas, hostName, resolve }: QuorumRequest): Link {
  const settings = resolve(node.settings)
  const fail = (problem: string) => new MigrationError(`broker ${node.nodeId} has invalid listeners: ${problem}`)
  const protocols = parseProtocolMap(settings.get(PROTOCOL_MAP) ?? DEFAULT_MAP)
  if ('problem' in protocols) throw fail(protocols.problem)
  const parse = (setting: string) =>
    splitList(settings.get(setting) ?? '').map((text) => {
      const listener = parseListener(text, protocols)
      if ('problem' in listener) throw fail(listener.problem)
      return listener
    })
  const listeners = parse('listeners')
  const name = (
    settings.get('inter.broker.listener.name') ??
    settings.get('security.inter.broker.protocol') ??
    'PLAINTEXT'
  )
    .trim()
    .toUpperCase()
  const listener = listeners.find((one) => one.name === name)
  if (listener === undefined) throw fail(`the inter-broker listener ${name} is not among them`)
  const advertised = parse('advertised.listeners').find((one) => one.name === name) ?? listener
  const mechanism = settings.get('sasl.mechanism.inter.broker.protocol')?.trim() ?? 'GSSAPI'
  const config = settings.get(`listener.name.${name}.${mechanism}.sasl.jaas.config`.toLowerCase())
  const sections = parseJaasFile(jaas?.text ?? '')
  const section = sections.get(`${name.toLowerCase()}.KafkaServer`) ?? sections.get('KafkaServer') ?? []
  const module = mechanism === 'GSSAPI' ? 'krb5' : mechanism.split('-')[0]!.toLowerCase()
  const inSection =
    section.find(({ loginModule }) => loginModule.toLowerCase().includes(`.${module}loginmodule`)) ?? section[0]
  if (jaas !== undefined && [...sections.keys()].some((one) => one.endsWith('KafkaServer'))) {
    node.settings.set('java.security.auth.login.config', jaas.path)
  }
  const login = config === undefined ? inSection : parseJaasConfig(config)
  return { node, listeners, listener, advertisedHost: advertised.host || hostName, mechanism, login }
}

function parseVoters({ controllers = '', nodes, brokerIds }: QuorumRequest, findings: Findings): QuorumVoter[] {
  const voters = splitList(controllers).map((text) => {
    const voter = parseVoter(text)
    if (voter === undefined) throw new MigrationError(`--controllers has ${text}, which is not ID@HOST:PORT`)
    return voter
  })
  for (const { id: nodeId } of voters) {
    if (brokerIds.has(nodeId) || nodes.some((node) => node.nodeId === nodeId)) continue
    // A controller that was formatted without the migrated metadata could win the first election and start an empty cluster.
    findings.obstacle(`controller ${nodeId}`, 'it is not a broker with replicas; choose the controllers among those')
  }
  return voters
}

/** Chooses three voters, or one for a smaller cluster. ZooKeeper does not know the addresses of stopped brokers. */
function chooseVoters(links: readonly Link[], { brokerIds }: QuorumRequest, findings: Findings): QuorumVoter[] {
  const absent = [...brokerIds].filter((id) => !links.some(({ node }) => node.nodeId === id)).sort((a, b) => a - b)
  if (absent.length > 0) {
    const detail = `the cluster also has broker ${absent.join(', ')}; pass the same --controllers ID@HOST:PORT,... for every broker`
    findings.obstacle('controllers', detail)
  }
  const taken = new Set(links.flatMap(({ listeners }) => listeners.map(({ port }) => port)))
  const chosen = links.toSorted((a, b) => a.node.nodeId - b.node.nodeId).slice(0, links.length < 3 ? 1 : 3)
  return chosen.map(({ node, advertisedHost }) => {
    let port = FIRST_PORT
    while (taken.has(port)) port += 1
    taken.add(port)
    return { id: node.nodeId, host: links.length === 1 ? '127.0.0.1' : advertisedHost, port }
  })
}

function copySecurity(
  link: Link,
  links: readonly Link[],
  prefix: string,
  request: QuorumRequest,
  findings: Findings,
): void {
  const { node, listener, login } = link
  const { settings } = node
  const from = `listener.name.${listener.name.toLowerCase()}.`
  for (const [name, value] of [...settings]) {
    if (name.startsWith(from) && !name.includes('.scram-')) settings.set(prefix + name.slice(from.length), value)
  }
  if (!hasSasl(listener.securityProtocol)) return
  const isScram = link.mechanism.startsWith('SCRAM-')
  const mechanism = isScram ? 'PLAIN' : link.mechanism
  const loginSetting = `${prefix}${mechanism.toLowerCase()}.sasl.jaas.config`
  settings.set('sasl.mechanism.controller.protocol', mechanism)
  settings.set(`${prefix}sasl.enabled.mechanisms`, mechanism)
  if (login === undefined) {
    findings.obstacle(
      `broker ${node.nodeId}`,
      `it has no ${link.mechanism} login for other brokers; pass its JAAS file with --jaas-file`,
    )
  } else if (isScram) {
    // SCRAM credentials are in the metadata log, which controllers cannot read until they have logged in to each other.
    // The PLAIN password is a keyed hash, so that the controller listener does not reveal the SCRAM password.
    const credentialsOf = ({ options }: JaasLogin) =>
      [
        options.get('username') ?? '',
        createHmac('sha256', options.get('password') ?? '')
          .update(request.clusterId)
          .digest('base64url'),
      ] as const
    const [username, password] = credentialsOf(login)
    const users = links.flatMap((one) => (one.login === undefined ? [] : [credentialsOf(one.login)]))
    const options = new Map([
      ['username', username],
      ['password', password],
      ...users.map(([user, secret]) => [`user_${user}`, secret] as const),
    ])
    settings.set(loginSetting, formatLogin({ loginModule: PLAIN_MODULE, options }))
    findings.note(
      `broker ${node.nodeId}`,
      `controllers cannot use SCRAM, so it logs in to them with PLAIN as ${username}; see ${loginSetting}`,
    )
  } else if (!settings.has(loginSetting)) settings.set(loginSetting, formatLogin(login))
}

function formatLogin({ loginModule, options }: JaasLogin): string {
  const pairs = [...options].map(([name, value]) => ` ${name}="${value.replace(/["\\]/g, '\\$&')}"`)
  return `${loginModule} required${pairs.join('')};`
}
