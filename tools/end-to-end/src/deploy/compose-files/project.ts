import { spawn } from 'node:child_process'
import { cpSync, existsSync, realpathSync } from 'node:fs'
import { dirname, extname, join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { messageOf } from '@ottla/platform'
import { adopt, lastLines } from '@ottla/rig'
import { CLIENTS, type Network } from '../../cluster/network.ts'
import { until } from '../../cluster/topic.ts'
import { Container, createVolume } from '../container.ts'
import type { Hosts } from '../hosts.ts'
import { createWorkspaceImages, type Mount } from '../image.ts'
import { publishPort } from '../published-port.ts'
import { createWritableImage } from '../writable-image.ts'
import { isBroker, NotJudged, readVariable, type Service } from './services.ts'

const STEP_RESTARTS = 2
/** Brokers that share a ZooKeeper exit within this time. Their advice explains more than a step that failed meanwhile. */
const OTHER_BROKERS_MS = 20_000
const HEALTH_INTERVAL_MS = 1_000
/** The command line of a process that only keeps a finished step's container running. */
const IDLE = '^(tail -[fF] /dev/null|sleep (infinity|[0-9]{4,}))$'

/** The running services of one compose file. The sandbox's own namespace stands for the user's machine. */
export class Project {
  readonly services: readonly Service[]
  readonly containers = new Map<Service, Container>()
  readonly network: Network
  readonly note: (line: string) => void
  readonly #directory: string
  readonly #hosts: Hosts
  readonly #images = createWorkspaceImages()
  readonly #places = new Map<Service, number>()
  readonly #volumes = new Map<string, string>()
  readonly #starts = new Map<Service, Promise<void>>()
  readonly #completions = new Map<Service, Promise<void>>()

  constructor(file: string, services: readonly Service[], hosts: Hosts, note: (line: string) => void) {
    this.services = services
    this.network = hosts.network
    this.note = note
    this.#directory = realpathSync(dirname(file))
    this.#hosts = hosts
  }

  /** Resolves when all servers are healthy and all steps have succeeded. */
  async up(zookeeperClasspath: string | undefined): Promise<void> {
    for (const service of this.services) await this.#connect(service)
    this.#hosts.nameMachine(['host.docker.internal', ...this.#listMachineNames()])
    const absent = this.services.filter(({ kind }) => kind === 'other' || (kind === 'zookeeper' && !zookeeperClasspath))
    if (absent.length > 0) this.note(`not started: ${absent.map(({ name }) => name).join(', ')}`)
    // One server stands for a whole ensemble.
    const zookeeper = this.services.find(({ kind }) => kind === 'zookeeper')
    if (zookeeper && zookeeperClasspath) this.#startZooKeeper(zookeeper, zookeeperClasspath)
    await Promise.all(this.services.map((service) => this.#complete(service)))
  }

  assertServersRun(): void {
    for (const [{ kind, name }, { isRunning, log }] of this.containers) {
      if (kind === 'server' && !isRunning)
        throw new Error(`${name} exited:\n${lastLines(log.replace(/^\{.*\n/gm, '') || log, 10)}`)
    }
  }

  async #connect(service: Service): Promise<void> {
    const place = service.network_mode === 'host' ? CLIENTS : await this.#hosts.add(service.hostNames)
    this.#places.set(service, place)
    if (place === CLIENTS || service.kind === 'other') return
    for (const { published, target } of service.ports ?? []) {
      if (published) await publishPort(Number.parseInt(published, 10), place, target)
    }
  }

  /** Lists the advertised names that belong to no service, and the services in the machine's network. */
  #listMachineNames(): string[] {
    const own = this.services.flatMap((one) => (this.#places.get(one) === CLIENTS ? [] : one.hostNames))
    return this.services
      .flatMap((service) => [
        ...service.hostNames,
        ...(readVariable(service, 'ADVERTISED_LISTENERS')?.match(/(?<=\/\/)[\w.-]+/g) ?? []),
        readVariable(service, 'ADVERTISED_HOST_NAME') ?? 'localhost',
      ])
      .filter((name) => name !== 'localhost' && !own.includes(name))
  }

  #startZooKeeper(service: Service, classpath: string): void {
    const port = service.env.ZOOKEEPER_CLIENT_PORT ?? service.env.ZOO_PORT_NUMBER ?? service.env.ZOO_PORT ?? '2181'
    const options = ['-Xmx128m', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData', '-Dzookeeper.admin.enableServer=false']
    const args = [...options, '-cp', classpath, 'org.apache.zookeeper.server.ZooKeeperServerMain', port, createVolume()]
    const command = this.network.commandAt(this.#places.get(service)!, { file: 'java', args })
    const child = spawn(command.file, command.args, { stdio: 'ignore' })
    adopt(child)
    child.once('exit', (code) => this.note(`ZooKeeper exited with ${code}; check --zookeeper`))
  }

  #start(service: Service): Promise<void> {
    return runOnce(this.#starts, service, async () => {
      const base = await createWritableImage(this.#images[service.target!]!, this.network)
      for (const other of this.services) {
        const condition = service.depends_on?.[other.name]?.condition
        if (condition !== undefined)
          await (condition === 'service_started' ? this.#start(other) : this.#complete(other))
      }
      const { entrypoint, command, env, name, hostname = name, working_dir = base.workingDirectory } = service
      const container = new Container({
        image: { ...base, entrypoint: entrypoint ?? [], workingDirectory: working_dir },
        command: command ?? (entrypoint ? [] : base.command),
        network: this.network,
        place: this.#places.get(service)!,
        mounts: this.#createMounts(service),
        hostname,
        env,
      })
      this.containers.set(service, container)
    })
  }

  /** Mounts copies of the project's files. Any other path of the machine, such as Docker's socket, becomes an empty directory. */
  #createMounts({ name, volumes = [], script }: Service): Mount[] {
    return volumes.map(({ type, target, source = `${name}:${target}` }) => {
      if (!this.#volumes.has(source)) {
        const isOwn =
          type === 'bind' && existsSync(source) && `${realpathSync(source)}/`.startsWith(`${this.#directory}/`)
        const isNeeded = script.includes(target) || !['', '.sock'].includes(extname(target))
        if (type === 'bind' && !isOwn && isNeeded)
          throw new NotJudged(`${name} mounts ${source}, which is not in the file's directory`)
        const copy = isOwn ? join(createVolume(), 'copy') : createVolume()
        if (isOwn) cpSync(realpathSync(source), copy, { recursive: true, verbatimSymlinks: true })
        this.#volumes.set(source, copy)
      }
      return { source: this.#volumes.get(source)!, target: resolve('/', target) }
    })
  }

  #complete(service: Service): Promise<void> {
    return runOnce(this.#completions, service, async () => {
      await this.#start(service)
      await (service.kind === 'server' ? this.#waitForHealth(service) : this.#waitForStep(service))
    })
  }

  async #waitForHealth(service: Service): Promise<void> {
    const container = this.containers.get(service)!
    const [form = 'NONE', ...words] = (!service.healthcheck?.disable && service.healthcheck?.test) || []
    const check =
      form === 'NONE' ? container.spec.image.healthCheck : form === 'CMD' ? words : ['/bin/sh', '-c', ...words]
    let lastOutput: string | undefined
    await until(`${service.name} is healthy`, async () => {
      await delay(HEALTH_INTERVAL_MS)
      this.assertServersRun()
      if (isBroker(service) && !container.log.includes('ready in')) return false
      const { code, output } = await container.enter(check)
      lastOutput = output
      return code === 0
    }).catch((cause: unknown) => {
      this.assertServersRun()
      throw new Error(`${messageOf(cause)}\n${lastLines(lastOutput ?? container.log, 3)}`, { cause })
    })
  }

  async #waitForStep(service: Service): Promise<void> {
    let restarts = (service.restart ?? 'no') === 'no' ? 0 : STEP_RESTARTS
    await until(`${service.name} is done`, async () => {
      await delay(HEALTH_INTERVAL_MS)
      this.assertServersRun()
      const container = this.containers.get(service)!
      if (container.isRunning) return (await container.enter(['pgrep', '-f', IDLE])).code === 0
      if ((await container.exitCode()) === 0) return true
      if (restarts-- === 0) {
        if (this.services.filter(isBroker).length > 1) await delay(OTHER_BROKERS_MS)
        this.assertServersRun()
        throw new Error(`${service.name} failed:\n${lastLines(container.log, 5)}`)
      }
      this.containers.set(service, new Container(container.spec))
      return false
    })
  }
}

/** Runs a task at most once for a service, and not at all if Ottla has no image for it. */
async function runOnce(tasks: Map<Service, Promise<void>>, service: Service, task: () => Promise<void>): Promise<void> {
  if (service.kind !== 'server' && service.kind !== 'step') return
  if (!tasks.has(service)) tasks.set(service, task())
  await tasks.get(service)
}
