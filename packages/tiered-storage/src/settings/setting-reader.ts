import { pushAll } from '@ottla/platform'
import { type ConfigOf, defineConfig, describeProblem, type SettingTable } from '@ottla/platform/config'
import { RemoteStorageError } from '../errors.ts'

/** Reads the settings that have one prefix, table by table, and collects all problems so that one error can list them. */
export class SettingReader {
  readonly prefix: string
  /** The full names of the configured settings that have no effect. */
  readonly ineffective: string[] = []
  readonly #texts = new Map<string, string>()
  readonly #known = new Set<string>()
  readonly #problems: string[] = []

  constructor(settings: ReadonlyMap<string, string>, prefix: string) {
    this.prefix = prefix
    for (const [name, text] of settings) if (name.startsWith(prefix)) this.#texts.set(name.slice(prefix.length), text)
  }

  has(name: string): boolean {
    return this.#texts.has(name)
  }

  /** Adds a value that the setting `source` implies. */
  imply(name: string, text: string, source: string): void {
    const configured = this.#texts.get(name)?.trim() ?? text
    if (configured !== text) this.reject(name, `contradicts ${source}; remove one of them`)
    this.#texts.set(name, text)
  }

  read<const Table extends SettingTable>(table: Table): ConfigOf<Table> {
    const { config, problems } = defineConfig(table).parse(this.#texts)
    pushAll(
      this.#problems,
      problems.map((problem) => this.prefix + describeProblem(problem)),
    )
    for (const [name, { refusal, support }] of Object.entries(table)) {
      this.#known.add(name)
      const text = this.#texts.get(name)
      if (text === undefined) continue
      if (refusal?.when(text)) this.reject(name, `cannot be ${text}: ${refusal.because}`)
      else if (support === 'no-effect') this.ineffective.push(this.prefix + name)
    }
    return config
  }

  /** Returns the value of a setting that must be configured. */
  require(name: string): string {
    this.#known.add(name)
    const text = this.#texts.get(name)?.trim() ?? ''
    if (text === '') this.reject(name, 'is missing')
    return text
  }

  reject(name: string, problem: string): void {
    this.#known.add(name)
    this.#problems.push(`${this.prefix}${name} ${problem}`)
  }

  /** Throws if a setting was invalid, or if no table declared it. */
  finish(): void {
    for (const name of this.#texts.keys()) {
      if (!this.#known.has(name)) this.reject(name, 'is not a setting of this kind of remote storage')
    }
    if (this.#problems.length > 0) throw new RemoteStorageError('settings', this.#problems.join('; '))
  }
}
