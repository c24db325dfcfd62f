import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { adopt, lastLines, runProgram } from '@ottla/rig'
import type { Network } from '../cluster/network.ts'
import type { Image, Mount } from './image.ts'

export interface ContainerSpec {
  readonly image: Image
  readonly network: Network
  /** The index of the container's network namespace. */
  readonly place: number
  readonly hostname: string
  /** Replaces the image's command, not its entry point. */
  readonly command?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  readonly mounts?: readonly Mount[]
  /** Replaces the image's user. */
  readonly user?: string
}

const OUTPUT_CHARS_MAX = 64 * 1024
const STOP_TIMEOUT_MS = 120_000

/** Creates an empty world-writable directory, like a Kubernetes emptyDir. */
export function createVolume(): string {
  const directory = mkdtempSync(join(tmpdir(), 'volume-'))
  chmodSync(directory, 0o777)
  return directory
}

/**
 * Runs a command as a container engine would, but without cgroups and seccomp: as process 1 of its own namespaces, on the image's
 * read-only root file system, with the image's user and environment. Works only inside the sandbox.
 */
export class Container {
  readonly spec: ContainerSpec
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown>
  #output = ''

  /** Runs a command to completion and returns its output. Throws if it fails. */
  static async run(spec: ContainerSpec): Promise<string> {
    const container = new Container(spec)
    if ((await container.exitCode()) !== 0) throw container.#failure(`failed to run ${spec.command?.join(' ')}`)
    return container.#output
  }

  constructor(spec: ContainerSpec) {
    this.spec = spec
    const namespaces = ['--mount', '--uts', '--pid', '--fork', '--kill-child']
    const command = { file: 'unshare', args: [...namespaces, 'sh', '-ec', createStartScript(spec)] }
    const { file, args } = spec.network.commandAt(spec.place, command)
    this.#child = spawn(file, args, { stdio: ['ignore', 'pipe', 'pipe'] })
    adopt(this.#child)
    this.#closed = once(this.#child, 'close')
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (chunk) => {
        this.#output = `${this.#output}${chunk}`.slice(-OUTPUT_CHARS_MAX)
      })
    }
  }

  get output(): string {
    return `${this.spec.hostname}:\n${lastLines(this.#output, 30)}`
  }

  /** The last 64 KiB of the output. */
  get log(): string {
    return this.#output
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null
  }

  /** Runs a command in the namespaces of this container, where it also sees the processes. */
  async enter(command: readonly string[]): Promise<{ code: number | null; output: string }> {
    this.assertRunning()
    const namespaces = ['--target', String(this.#findProcess()), '--mount', '--uts', '--net', '--pid']
    const { code, stdout, stderr } = await runProgram('nsenter', [
      ...namespaces,
      ...wrapCommand({ ...this.spec, image: { ...this.spec.image, entrypoint: [] }, command }),
    ])
    return { code, output: `${stdout}${stderr}` }
  }

  async exitCode(): Promise<number | null> {
    await this.#closed
    return this.#child.exitCode
  }

  assertRunning(): void {
    if (this.#child.exitCode !== null) throw this.#failure(`exited with ${this.#child.exitCode}`)
  }

  /** Runs another command with the same network, files and environment, like `docker exec`. */
  exec(command: readonly string[]): Promise<string> {
    return Container.run({ ...this.spec, command })
  }

  /** Runs the image's health check. */
  async isHealthy(): Promise<boolean> {
    this.assertRunning()
    return (await new Container({ ...this.spec, command: this.spec.image.healthCheck }).exitCode()) === 0
  }

  /** Sends SIGTERM to process 1, and expects exit code 0. */
  async stop(): Promise<void> {
    this.#signal('SIGTERM')
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STOP_TIMEOUT_MS)
    const code = await this.exitCode()
    clearTimeout(timer)
    if (code !== 0) throw this.#failure(`did not stop cleanly on SIGTERM (exit code ${code})`)
  }

  async kill(): Promise<void> {
    this.#signal('SIGKILL')
    await this.#closed
  }

  #signal(signal: NodeJS.Signals): void {
    this.assertRunning()
    // `unshare` does not forward signals to its only child.
    process.kill(this.#findProcess(), signal)
  }

  #findProcess(): number {
    const { pid } = this.#child
    return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1'), 10)
  }

  #failure(what: string): Error {
    return new Error(`${this.spec.hostname} ${what}\n${this.output}`)
  }
}

function wrapCommand({ image, hostname, command = image.command, env, user }: ContainerSpec): string[] {
  const variables = Object.entries({ ...image.env, HOSTNAME: hostname, ...env }).map((entry) => entry.join('='))
  return [
    ...['chroot', ...(image.user === undefined ? [] : [`--userspec=${user ?? image.user}`]), image.root],
    // Without capabilities, the root of a user namespace cannot undo a read-only mount.
    ...(image.user === undefined ? ['setpriv', '--bounding-set=-all'] : []),
    ...['/usr/bin/env', '-i', '-C', image.workingDirectory, ...variables, ...image.entrypoint, ...command],
  ]
}

export function createStartScript(spec: ContainerSpec): string {
  const { image, hostname, mounts = [] } = spec
  const { root } = image
  const devices = image.isWritable ? ['/dev/null', '/dev/zero', '/dev/random', '/dev/urandom'] : ['/dev']
  const machine: Mount[] = [...devices, '/etc/hosts'].map((path) => ({ source: path, target: path }))
  const bind = ({ source, target, readOnly }: Mount) => {
    const path = join(root, target)
    const create = statSync(source).isDirectory() ? ['mkdir', '-p', path] : ['touch', path]
    return [
      ['mkdir', '-p', dirname(path)],
      create,
      ['mount', '--rbind', source, path],
      ...(readOnly ? [['mount', '-o', 'remount,bind,ro', path]] : []),
    ]
  }
  // As in Docker, a directory must not hide a mount inside it that was listed earlier.
  const parentsFirst = mounts.toSorted((one, other) => one.target.split('/').length - other.target.split('/').length)
  mkdirSync(join(root, 'proc'), { recursive: true })
  return [
    // The hostname command rejects an underscore, which Docker accepts. Only the machine's root may write the file instead.
    hostname.includes('_')
      ? ['sh', '-c', 'printf %s "$0" >/proc/sys/kernel/hostname', hostname]
      : ['hostname', hostname],
    ['mount', '--rbind', root, root],
    ['mount', '-t', 'proc', '-o', 'ro', 'proc', join(root, 'proc')],
    ...[...image.mounts, ...machine, ...parentsFirst].flatMap(bind),
    ...(image.isWritable ? [] : [['mount', '-o', 'remount,bind,ro', root]]),
    ['exec', ...wrapCommand(spec)],
  ]
    .map((words) => words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' '))
    .join('\n')
}
