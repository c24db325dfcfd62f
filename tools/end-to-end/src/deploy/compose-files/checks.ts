import { setTimeout as delay } from 'node:timers/promises'
import { CLIENTS } from '../../cluster/network.ts'
import { until } from '../../cluster/topic.ts'
import { listCluster, type Route, roundTrip } from '../round-trip.ts'
import type { Project } from './project.ts'
import { isBroker, NotJudged, readVariable, type Service } from './services.ts'

const DATA_VOLUME = /^\/(kafka(\/data)?|bitnami(\/kafka(\/data)?)?)\/?$/
const LOOPBACK = /^(localhost|127\.[\d.]+):/

/** Checks the brokers' volumes, their number, the declared topics, and a round trip on every listener. */
export async function checkProject(project: Project): Promise<void> {
  const brokers = project.services.filter((one) => isBroker(one) && readBanner(project, one, 'listening on'))
  const secured: string[] = []
  const routes: Route[] = []
  for (const broker of brokers) {
    checkVolume(project, broker)
    const size = brokers.filter((other) => clusterOf(other) === clusterOf(broker)).length
    for (const [, bound, name] of readBanner(project, broker, 'listening on').matchAll(/(\S+) \((\S+)\)/g)) {
      if (isSecured(broker, name!)) secured.push(`${broker.name} ${name}`)
      else routes.push(await findRoute(project, broker, bound!, size))
    }
  }
  if (routes.length > 0) await checkTopics(project, routes)
  await Promise.all(routes.map(roundTrip))
  project.assertServersRun()
  project.note(
    `served: ${routes.map(({ address, place }) => (place === CLIENTS ? address : `${address} (only inside)`)).join(', ')}`,
  )
  for (const [{ name }, { log }] of project.containers) {
    // A script without `set -e` succeeds although one of its commands has failed.
    const line = /^.*(command not found|No such file|is not supported|^Error|"level":"error").*$/m.exec(log)?.[0]
    if (line !== undefined) project.note(`look at ${name}: ${line.slice(0, 300)}`)
  }
  if (secured.length > 0 || routes.length === 0)
    throw new NotJudged(`listeners that need credentials: ${secured.join(', ')}`)
}

function readBanner({ containers }: Project, broker: Service, label: string): string {
  return new RegExp(`^${label} +(.*)$`, 'm').exec(containers.get(broker)!.log)?.[1] ?? ''
}

function clusterOf(broker: Service): string {
  const names = ['CONTROLLER_QUORUM_VOTERS', 'CONTROLLER_QUORUM_BOOTSTRAP_SERVERS', 'ZOOKEEPER_CONNECT']
  return names.map((name) => readVariable(broker, name)).find(Boolean) ?? broker.name
}

function isSecured(broker: Service, listener: string): boolean {
  const pairs = (readVariable(broker, 'LISTENER_SECURITY_PROTOCOL_MAP') ?? '').toUpperCase().split(',')
  return /SSL|SASL/.test(pairs.find((pair) => pair.trim().startsWith(`${listener}:`))?.split(':')[1] ?? listener)
}

function checkVolume(project: Project, broker: Service): void {
  const volume = broker.volumes?.find(({ target }) => DATA_VOLUME.test(target))
  const directory = readBanner(project, broker, 'data in')
  if (volume !== undefined && !readVariable(broker, 'LOG_DIRS') && !directory.startsWith(volume.target)) {
    throw new Error(`${broker.name} has a volume at ${volume.target}, but its data is in ${directory}`)
  }
}

/** Waits until a listener knows `size` brokers, and returns the route to the address that it advertises. */
async function findRoute(project: Project, broker: Service, bound: string, size: number): Promise<Route> {
  const { network, place } = project.containers.get(broker)!.spec
  const inside = { network, place, address: bound.replace(/^(\*|0\.0\.0\.0|\[::\]):/, '127.0.0.1:') }
  await poll(
    project,
    `${broker.name} is one of ${size} brokers`,
    async () => (await listCluster(inside)).brokers.length === size,
  )
  const nodeId = Number.parseInt(readBanner(project, broker, 'ottla \\S+ +node'), 10)
  const address = (await listCluster(inside)).brokers.find(({ id }) => id === nodeId)!.name
  const isPublished = broker.ports?.some(({ published }) => address.endsWith(`:${published}`))
  // With Kafka too, such a listener serves only the tools in the broker's own container.
  const isOnlyInside = LOOPBACK.test(bound) || (LOOPBACK.test(address) && !isPublished)
  return { network, address, place: isOnlyInside ? place : CLIENTS }
}

/** Checks the topics in `KAFKA_CREATE_TOPICS`, and those that a command creates under a literal name. */
async function checkTopics(project: Project, routes: readonly Route[]): Promise<void> {
  const expected = [...project.containers.keys()].flatMap((service) => [
    ...(readVariable(service, 'CREATE_TOPICS') ?? '').matchAll(/([\w.-]+):(\d+):\d+/g),
    ...(service.script.includes('--create') ? service.script.matchAll(/--topic[ =]["']?([\w.-]+)(?=["'\s;]|$)/g) : []),
  ])
  for (const [, name, partitions] of expected) {
    await poll(project, `the topic ${name} exists as declared`, async () => {
      const topics = (await Promise.all(routes.map(listCluster))).flatMap((listing) => listing.topics)
      return topics.some((one) => one.topic === name && (!partitions || one.partitions.length === Number(partitions)))
    })
  }
  if (expected.length > 0) project.note(`declared topics: ${expected.length}`)
}

/** Waits for a condition. If a server has exited, its last words are the error. */
function poll(project: Project, what: string, holds: () => Promise<boolean>): Promise<void> {
  return until(what, async () => (await holds().finally(() => project.assertServersRun())) || delay(1_000, false))
}
