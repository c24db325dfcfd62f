import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { type Disk, parseProperties, replaceContent } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import type { MigrationRequest } from '../request.ts'
import type { ZnodeReader } from '../zookeeper/znode-reader.ts'

export const CHROOT = '/prod/kafka'

interface Recording {
  readonly znodes: Record<string, [version: number, text: string]>
  /** The content of each file, by path. A directory is null. */
  readonly files: Record<string, string | null>
}

/** A recording of a stopped Kafka cluster with three brokers, on a simulated disk and with its znodes in memory. */
export class RecordedCluster implements ZnodeReader {
  readonly world = new World(1)
  readonly platform = this.world.node('machine').platform
  /** The version and data of each znode, by its path below the chroot. */
  readonly znodes: Map<string, readonly [number, string]>
  readonly settings: Map<string, string>[]
  readonly #files: Recording['files']

  constructor(kafkaVersion: '2.8.2' | '3.6.0') {
    const url = new URL(`../../testdata/kafka-${kafkaVersion}.json`, import.meta.url)
    const { znodes, files } = JSON.parse(readFileSync(url, 'utf8')) as Recording
    this.znodes = new Map(Object.entries(znodes).map(([path, znode]) => [path.slice(CHROOT.length), znode]))
    this.settings = [1, 2, 3].map((id) => parseProperties(files[`server-${id}.properties`]!).entries)
    this.#files = files
  }

  /** Writes the recorded files, and then runs `test` in the simulated world. */
  run<Result>(test: () => Promise<Result>): Promise<Result> {
    const steps = async () => {
      for (const [path, text] of Object.entries(this.#files)) {
        await (text === null ? this.platform.disk.makeDirectory(`/${path}`) : this.write(`/${path}`, text))
      }
      return test()
    }
    return this.world.run(steps)
  }

  async write(path: string, content: string | Uint8Array): Promise<void> {
    await this.platform.disk.makeDirectory(dirname(path))
    await replaceContent(this.platform.disk, path, Buffer.from(content))
  }

  /** Sets a znode, and creates its missing parents. */
  set(path: string, content: string | object): void {
    this.znodes.set(path, [0, typeof content === 'string' ? content : JSON.stringify(content)])
    if (dirname(path) !== '/' && !this.znodes.has(dirname(path))) this.set(dirname(path), '')
  }

  async read(path: string) {
    const found = this.znodes.get(path)
    return found && { version: found[0], text: found[1] }
  }

  async list(path: string): Promise<string[]> {
    const children = [...this.znodes.keys()].filter((one) => one !== '' && dirname(one) === path)
    return children.map((one) => one.slice(one.lastIndexOf('/') + 1)).sort()
  }

  request(brokerIds = [1, 2, 3], disk: Disk = this.platform.disk): MigrationRequest {
    const files = brokerIds.map((id) => {
      const settings = this.settings[id - 1]!
      return { path: `server-${id}.properties`, written: settings, resolved: settings }
    })
    return {
      platform: { ...this.platform, disk },
      znodes: this,
      files,
      parseOptions: {},
      resolve: (settings) => settings,
    }
  }

  /** Returns the content of all files below a directory, by path. */
  async readAll(directory = ''): Promise<Record<string, string>> {
    const found: Record<string, string> = {}
    for (const { name, kind } of await this.platform.disk.list(directory || '/')) {
      const path = `${directory}/${name}`
      if (kind === 'directory') Object.assign(found, await this.readAll(path))
      else found[path] = Buffer.from(await this.platform.disk.readFile(path)).toString('latin1')
    }
    return found
  }
}
