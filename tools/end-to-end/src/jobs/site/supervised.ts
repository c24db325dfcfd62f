import { AppProcess, lastLines, until } from '@ottla/rig'

const RESTART_INTERVAL_MS = 5000

interface Shell {
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
}

/** A process that is started again if it exits by itself, as under systemd or Kubernetes. */
export class Supervised {
  readonly port: number | undefined
  /** How often it has exited by itself. */
  exitCount = 0
  readonly #spawn: () => AppProcess
  readonly #readyUrl: string | undefined
  #process: AppProcess | undefined
  #timer: NodeJS.Timeout | undefined
  #earlierOutput = ''

  constructor(name: string, command: string, shell: Shell, readyUrl?: string) {
    this.#spawn = () => new AppProcess(name, 'sh', ['-c', `exec ${command}`], shell)
    this.#readyUrl = readyUrl
    this.port = readyUrl === undefined ? undefined : Number(new URL(readyUrl).port)
  }

  get output(): string {
    return this.#earlierOutput + (this.#process?.output ?? '')
  }

  async start(): Promise<void> {
    const ensureRunning = () => {
      if (this.#process?.isRunning) return
      this.#earlierOutput = `${lastLines(this.output, 300)}\n---- started at ${new Date().toISOString()}\n`
      this.#process = this.#spawn()
    }
    ensureRunning()
    this.#timer = setInterval(() => {
      if (!this.#process?.isRunning) this.exitCount += 1
      ensureRunning()
    }, RESTART_INTERVAL_MS)
  }

  async ready(): Promise<void> {
    const url = this.#readyUrl
    if (url === undefined) return
    const isReady = async () => (await probe(url)).isOk
    await until(`${this.#process?.name} is ready`, isReady, { withinMs: 180_000, intervalMs: 500 })
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    if (this.#process?.isRunning) await this.#process.stop()
  }

  async kill(): Promise<void> {
    clearInterval(this.#timer)
    await this.#process?.kill()
  }
}

export async function probe(url: string): Promise<{ isOk: boolean; text: string }> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(20_000) })
    return { isOk: response.ok, text: await response.text() }
  } catch (error) {
    return { isOk: false, text: `no response: ${error}` }
  }
}
