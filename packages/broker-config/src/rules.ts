import { isLoopback, pushAll } from '@ottla/platform'
import { camelCase, type SettingTexts } from '@ottla/platform/config'
import type { ResolvedSettings } from './broker-config.ts'
import type { BrokerSettings } from './definitions.ts'
import {
  formatListener,
  type ListenerAddress,
  parseAddress,
  parseConnectionOverrides,
  parseListener,
  parseProtocolMap,
  parseVoter,
  type QuorumVoter,
  type SecurityProtocol,
  type ServerAddress,
} from './listeners.ts'
import { checkTiering } from './tiering-rules.ts'
import { findConfigRulesProblem } from './values/config-rules.ts'

/** The value of `cordoned.log.dirs` that means all log directories. */
const ALL = '*'
const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS

/**
 * The default limit on the total bytes of queued requests and unsent responses. There is always a limit, because an
 * overloaded broker must stop reading requests instead of running out of memory.
 */
const QUEUED_REQUEST_BYTES = 128 * 1024 * 1024

/** Merges settings that are synonyms, and parses the addresses. */
export function resolveBrokerSettings(
  settings: BrokerSettings,
  texts: SettingTexts,
  hostName: string,
  pathOf: (folder: string) => string = (folder) => folder,
): { settings: ResolvedSettings; problems: string[] } {
  const problems: string[] = []
  const addresses = resolveListeners(settings, texts, hostName, problems)
  const overrides = parseConnectionOverrides(settings.maxConnectionsPerIpOverrides)
  if ('problem' in overrides) problems.push(`max.connections.per.ip.overrides=${overrides.problem}`)
  const written = settings.logDirs ?? settings.logDir
  const logDirs = written.map(pathOf)
  const cordonedLogDirs = settings.cordonedLogDirs.map((folder) => (folder === ALL ? ALL : pathOf(folder)))
  pushAll(problems, cordonProblems(cordonedLogDirs, logDirs))
  const policyProblem = findConfigRulesProblem(settings.topicPolicyConfigs)
  if (policyProblem !== undefined) problems.push(policyProblem)
  const retentionMs =
    settings.logRetentionMs ??
    (settings.logRetentionMinutes === undefined ? undefined : settings.logRetentionMinutes * MINUTE_MS) ??
    settings.logRetentionHours * HOUR_MS
  return {
    problems,
    settings: {
      ...addresses,
      controllerQuorumVoters: resolveVoters(settings, problems),
      controllerQuorumBootstrapServers: resolveBootstrapServers(settings, problems),
      maxConnectionsPerListener: connectionsPerListener(addresses.listeners, texts),
      maxConnectionsPerIpOverrides: 'problem' in overrides ? new Map() : overrides,
      metricsListen: settings.metricsListen === undefined ? undefined : parseAddress(settings.metricsListen),
      queuedMaxRequestBytes:
        settings.queuedMaxRequestBytes > 0
          ? settings.queuedMaxRequestBytes
          : Math.max(QUEUED_REQUEST_BYTES, settings.socketRequestMaxBytes),
      nodeId: settings.nodeId,
      logDirs,
      logDirPaths: new Map(written.map((folder, index) => [folder, logDirs[index]!])),
      cordonedLogDirs: cordonedLogDirs.includes(ALL) ? logDirs : cordonedLogDirs,
      metadataLogDir: settings.metadataLogDir === undefined ? (logDirs[0] ?? '') : pathOf(settings.metadataLogDir),
      logRollMs: settings.logRollMs ?? settings.logRollHours * HOUR_MS,
      logRollJitterMs: settings.logRollJitterMs ?? settings.logRollJitterHours * HOUR_MS,
      logRetentionMs: retentionMs < 0 ? -1 : retentionMs,
      logFlushIntervalMs: settings.logFlushIntervalMs ?? settings.logFlushSchedulerIntervalMs,
    },
  }
}

/** Reads the per-listener connection limits. Invalid values are skipped, because `findKnownNames` reports them. */
function connectionsPerListener(listeners: readonly ListenerAddress[], texts: SettingTexts): Map<string, number> {
  const limits = new Map<string, number>()
  for (const { name } of listeners) {
    const text = texts.get(listenerLimitName(name))
    if (text !== undefined && /^\d+$/.test(text.trim())) limits.set(name, Number(text))
  }
  return limits
}

/** The name of a listener's `max.connections` setting. The listener name in the prefix is lower case. */
export function listenerLimitName(listener: string): string {
  return `listener.name.${listener.toLowerCase()}.max.connections`
}

/** Validates `cordoned.log.dirs` (KIP-1066), at startup and when it is altered. */
export function cordonProblems(cordoned: readonly string[], logDirs: readonly string[]): string[] {
  if (cordoned.includes(ALL)) {
    return cordoned.length === 1
      ? []
      : [`cordoned.log.dirs=${cordoned}: ${ALL} means all log directories and cannot be combined with other entries`]
  }
  const missing = cordoned.filter((path) => !logDirs.includes(path))
  return missing.length === 0 ? [] : [`cordoned.log.dirs=${cordoned}: not among log.dirs: ${missing}`]
}

type Addresses = Pick<
  ResolvedSettings,
  | 'listeners'
  | 'advertisedListeners'
  | 'advertisedControllerListeners'
  | 'controllerListenerNames'
  | 'controllerSecurityProtocol'
  | 'interBrokerListenerName'
>

function resolveListeners(
  settings: BrokerSettings,
  texts: SettingTexts,
  hostName: string,
  problems: string[],
): Addresses {
  const controllerListenerNames = settings.controllerListenerNames.map((name) => name.toUpperCase())
  const protocols = resolveProtocols(settings, texts, controllerListenerNames, problems)
  const parseAll = (name: string, entries: readonly string[]) =>
    entries.flatMap((text): ListenerAddress[] => {
      const listener = parseListener(text, protocols)
      if (!('problem' in listener)) return [listener]
      problems.push(`${name}=${listener.problem}`)
      return []
    })
  const listeners = parseAll('listeners', settings.listeners)
  const isForClients = ({ name }: ListenerAddress) => !controllerListenerNames.includes(name)
  const advertised = parseAll('advertised.listeners', settings.advertisedListeners ?? [])
  const advertisedForClients = settings.advertisedListeners === undefined ? listeners : advertised
  // Kafka's sample server.properties lists the controller listener in advertised.listeners, but that is optional.
  const forController = listeners.map(
    (listener) => advertised.find(({ name }) => name === listener.name) ?? withVoterAddress(listener, settings),
  )
  const withHost = (listener: ListenerAddress) => (listener.host === '' ? { ...listener, host: hostName } : listener)
  // Advertising 0.0.0.0 to clients is a validation error. For a controller listener, the machine's host name is
  // advertised instead.
  const withName = (listener: ListenerAddress) =>
    listener.host === '0.0.0.0' || listener.host === '::' ? { ...listener, host: hostName } : withHost(listener)
  // Without inter.broker.listener.name, the inter-broker listener is the one that uses security.inter.broker.protocol.
  const byProtocol = listeners.find(
    (listener) => isForClients(listener) && listener.securityProtocol === settings.securityInterBrokerProtocol,
  )
  return {
    listeners,
    advertisedListeners: advertisedForClients.filter(isForClients).map(withHost),
    advertisedControllerListeners: forController.filter((listener) => !isForClients(listener)).map(withName),
    controllerListenerNames,
    controllerSecurityProtocol: protocols.get(controllerListenerNames[0] ?? '') ?? 'PLAINTEXT',
    interBrokerListenerName:
      settings.interBrokerListenerName?.toUpperCase() ?? byProtocol?.name ?? settings.securityInterBrokerProtocol,
  }
}

/** The quorum's listener on all interfaces advertises the address by which the other voters know this node. */
function withVoterAddress(listener: ListenerAddress, settings: BrokerSettings): ListenerAddress {
  const isForQuorum = listener.name === settings.controllerListenerNames[0]?.toUpperCase()
  if (!isForQuorum || !['', '0.0.0.0', '::'].includes(listener.host)) return listener
  const voter = settings.controllerQuorumVoters.map(parseVoter).find((voter) => voter?.id === settings.nodeId)
  // Nodes on other machines follow the advertised address, and sample files name the only voter as localhost.
  return voter === undefined || isLoopback(voter.host) ? listener : { ...listener, host: voter.host, port: voter.port }
}

function resolveProtocols(
  settings: BrokerSettings,
  texts: SettingTexts,
  controllerListenerNames: readonly string[],
  problems: string[],
): ReadonlyMap<string, SecurityProtocol> {
  const protocols = parseProtocolMap(settings.listenerSecurityProtocolMap)
  if ('problem' in protocols) {
    problems.push(`listener.security.protocol.map=${protocols.problem}`)
    return new Map()
  }
  // As in Kafka, a controller listener with a custom name uses PLAINTEXT if no protocol map is set. If any listener is
  // secured, the map is required, because this default would leave the controller unprotected without notice.
  const isSecured = settings.listeners.some((text) => /^(SSL|SASL_\w+):/i.test(text))
  if (!texts.has('listener.security.protocol.map') && !isSecured) {
    for (const name of controllerListenerNames) if (!protocols.has(name)) protocols.set(name, 'PLAINTEXT')
  }
  return protocols
}

function resolveVoters(settings: BrokerSettings, problems: string[]): QuorumVoter[] {
  return settings.controllerQuorumVoters.flatMap((text) => {
    const voter = parseVoter(text)
    if (voter !== undefined) return [voter]
    problems.push(`controller.quorum.voters="${text}": expected ID@HOST:PORT`)
    return []
  })
}

function resolveBootstrapServers(settings: BrokerSettings, problems: string[]): ServerAddress[] {
  return settings.controllerQuorumBootstrapServers.flatMap((text) => {
    const address = parseAddress(text)
    if (address !== undefined && address.host !== '' && address.port > 0) return [address]
    problems.push(`controller.quorum.bootstrap.servers="${text}": expected HOST:PORT`)
    return []
  })
}

/** Checks the rules that span several settings, and returns one line for each violation. */
export function checkRules(settings: BrokerSettings, resolved: ResolvedSettings, texts: SettingTexts): string[] {
  return [
    ...checkIdentity(settings, resolved),
    ...checkListeners(settings, resolved),
    ...checkLogs(resolved, texts),
    ...checkLimits(settings),
    ...checkTiering(settings, texts),
  ]
}

function* checkIdentity(settings: BrokerSettings, resolved: ResolvedSettings): Generator<string> {
  if (settings.brokerId !== settings.nodeId) {
    yield `broker.id=${settings.brokerId}: expected the same as node.id, which is ${settings.nodeId}`
  }
  const voters = resolved.controllerQuorumVoters
  if (new Set(voters.map(({ id }) => id)).size < voters.length) {
    yield `controller.quorum.voters=${settings.controllerQuorumVoters}: expected each id once`
  }
  const hasServers = settings.controllerQuorumBootstrapServers.length > 0
  if (!settings.processRoles.includes('controller') && voters.length === 0 && !hasServers) {
    yield 'controller.quorum.bootstrap.servers is missing: expected the controllers of this broker, as HOST:PORT'
  }
  const isVoter = voters.length === 0 || voters.some(({ id }) => id === settings.nodeId)
  if (settings.processRoles.includes('controller') && !isVoter) {
    yield `controller.quorum.voters=${settings.controllerQuorumVoters}: expected node.id ${settings.nodeId} among them`
  }
  if (!settings.processRoles.includes('controller') && voters.some(({ id }) => id === settings.nodeId)) {
    yield `node.id=${settings.nodeId}: expected an id that is not in controller.quorum.voters, because process.roles=${settings.processRoles}`
  }
}

function* checkListeners(settings: BrokerSettings, resolved: ResolvedSettings): Generator<string> {
  const { listeners, advertisedListeners, controllerListenerNames, interBrokerListenerName } = resolved
  if (settings.listeners.length === 0) {
    yield 'listeners=: expected at least one, as NAME://HOST:PORT'
    return
  }
  const names = listeners.map(({ name }) => name)
  yield* repeated(
    names,
    (name) => `listeners=${settings.listeners}: expected each name once, but ${name} appears twice`,
  )
  const bound = listeners.filter(({ port }) => port !== 0).map(({ host, port }) => `${host}:${port}`)
  yield* repeated(bound, (at) => `listeners=${settings.listeners}: expected each address once, but ${at} appears twice`)
  if (controllerListenerNames.length === 0) {
    yield 'controller.listener.names is missing: expected the name of the listener that serves the controller'
  }
  const isController = settings.processRoles.includes('controller')
  for (const name of controllerListenerNames) {
    if (names.includes(name) === isController) continue
    yield isController
      ? `controller.listener.names=${name}: expected one of listeners, ${names.join(', ')}`
      : `listeners=${settings.listeners}: expected no listener from controller.listener.names, because process.roles=${settings.processRoles}`
  }
  if (!settings.processRoles.includes('broker')) {
    const others = names.filter((name) => !controllerListenerNames.includes(name))
    if (others.length > 0) {
      yield `listeners=${settings.listeners}: expected only listeners from controller.listener.names, because process.roles=${settings.processRoles}`
    }
    return
  }
  // Skip the remaining checks if a listener is malformed. It has already been reported, and they could report it again
  // as missing.
  if (listeners.length < settings.listeners.length) return
  const forClients = names.filter((name) => !controllerListenerNames.includes(name))
  if (forClients.length === 0)
    yield `listeners=${settings.listeners}: expected at least one listener that is not in controller.listener.names`
  for (const listener of advertisedListeners) {
    if (!forClients.includes(listener.name)) {
      yield `advertised.listeners=${formatListener(listener)}: expected one of ${forClients.join(', ')}`
    }
    if (listener.host === '0.0.0.0' || listener.host === '::') {
      yield `advertised.listeners=${formatListener(listener)}: expected an address that a client can connect to`
    }
  }
  const advertised = advertisedListeners.map(({ name }) => name)
  if (advertised.length > 0 && !advertised.includes(interBrokerListenerName)) {
    yield `inter.broker.listener.name=${interBrokerListenerName}: expected one of advertised.listeners, ${advertised.join(', ')}`
  }
}

function* checkLogs(resolved: ResolvedSettings, texts: SettingTexts): Generator<string> {
  if (resolved.logDirs.length === 0 || resolved.logDirs.includes('')) {
    yield `log.dirs=${resolved.logDirs}: expected at least one directory and no empty name`
  }
  yield* repeated(
    resolved.logDirs,
    (folder) => `log.dirs=${resolved.logDirs}: expected each directory once, not ${folder} twice`,
  )
  // As in Kafka, only the finest unit that is set counts.
  const retention = ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'].find((name) => texts.has(name))
  if (retention !== undefined && Number(texts.get(retention)) === 0) {
    yield `${retention}=0: expected at least 1, or -1 for no limit`
  }
  if (resolved.logRollMs < 1) yield `log.roll.ms=${resolved.logRollMs}: expected an integer of at least 1`
  if (resolved.logRollJitterMs < 0) {
    yield `log.roll.jitter.ms=${resolved.logRollJitterMs}: expected an integer of at least 0`
  }
}

function* checkLimits(settings: BrokerSettings): Generator<string> {
  if (settings.queuedMaxRequestBytes > 0 && settings.queuedMaxRequestBytes < settings.socketRequestMaxBytes) {
    yield `queued.max.request.bytes=${settings.queuedMaxRequestBytes}: expected -1 or at least socket.request.max.bytes, which is ${settings.socketRequestMaxBytes}`
  }
  const ordered = [
    [
      'replica.fetch.wait.max.ms',
      settings.replicaFetchWaitMaxMs,
      'replica.lag.time.max.ms',
      settings.replicaLagTimeMaxMs,
    ],
    [
      'replica.fetch.wait.max.ms',
      settings.replicaFetchWaitMaxMs,
      'replica.socket.timeout.ms',
      settings.replicaSocketTimeoutMs,
    ],
    [
      'group.min.session.timeout.ms',
      settings.groupMinSessionTimeoutMs,
      'group.max.session.timeout.ms',
      settings.groupMaxSessionTimeoutMs,
    ],
  ] as const
  for (const [lower, value, upper, limit] of ordered) {
    if (value > limit) yield `${lower}=${value}: expected at most ${upper}, which is ${limit}`
  }
  for (const kind of ['consumer', 'share', 'streams']) yield* checkGroupLimits(settings, kind)
}

/** Checks a group type's timeouts and intervals against their `min.` and `max.` settings. */
function* checkGroupLimits(settings: BrokerSettings, kind: string): Generator<string> {
  const values = settings as unknown as Readonly<Record<string, number>>
  for (const subject of ['session.timeout.ms', 'heartbeat.interval.ms', 'assignment.interval.ms']) {
    const names = ['min.', '', 'max.'].map((bound) => `group.${kind}.${bound}${subject}`)
    const [min, value, max] = names.map((name) => values[camelCase(name)] as number) as [number, number, number]
    if (value < min || value > max)
      yield `${names[1]}=${value}: expected from ${min} to ${max}, the limits set by ${names[0]} and ${names[2]}`
  }
  const [heartbeat, session] = [`group.${kind}.heartbeat.interval.ms`, `group.${kind}.session.timeout.ms`]
  const [heartbeatMs, sessionMs] = [values[camelCase(heartbeat)]!, values[camelCase(session)]!]
  if (heartbeatMs >= sessionMs)
    yield `${heartbeat}=${heartbeatMs}: expected less than ${session}, which is ${sessionMs}`
}

function* repeated(values: readonly string[], say: (value: string) => string): Generator<string> {
  const seen = new Set<string>()
  for (const value of values) {
    if (seen.has(value)) yield say(value)
    seen.add(value)
  }
}
