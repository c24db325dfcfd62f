import type { Disk, DiskFile } from '@ottla/platform'

export interface AuditFileOptions {
  readonly disk: Disk
  readonly folder: string
  /** The node id is part of the file name, because brokers on one machine may share the audit directory. */
  readonly nodeId: number
  readonly bytesMax: number
  readonly backupCount: number
}

const LINE_FEED = Uint8Array.of(0x0a)

/**
 * The audit file `audit-NODE.jsonl` and its backups, `audit-NODE.jsonl.1` and up. The file is reopened for each write,
 * so an external tool may rotate it.
 */
export class AuditFile {
  readonly #options: AuditFileOptions
  readonly #path: string

  constructor(options: AuditFileOptions) {
    this.#options = options
    this.#path = `${options.folder}/audit-${options.nodeId}.jsonl`
  }

  /** Creates the directory and the file. Rejects with a `DiskError` if the file cannot be written. */
  async prepare(): Promise<void> {
    await this.#options.disk.makeDirectory(this.#options.folder)
    await this.append([])
  }

  async append(lines: readonly Uint8Array[]): Promise<void> {
    const { disk, folder, bytesMax } = this.#options
    if (((await disk.stat(this.#path))?.sizeBytes ?? 0) >= bytesMax) await this.#rotate()
    const file = await disk.open(this.#path, 'create')
    try {
      const end = await file.sizeBytes()
      // A crash or a full disk can leave a partial line. End it, so that the next event starts on its own line.
      const start = (await endsTorn(file, end)) ? [LINE_FEED] : []
      await file.write([Buffer.concat([...start, ...lines.flatMap((line) => [line, LINE_FEED])])], end)
      await file.sync()
      if (end === 0) await disk.syncDirectory(folder)
    } finally {
      await file.close()
    }
  }

  async #rotate(): Promise<void> {
    const { disk, backupCount } = this.#options
    const pathOf = (age: number) => (age === 0 ? this.#path : `${this.#path}.${age}`)
    let free = 1
    while (free < backupCount && (await disk.stat(pathOf(free))) !== undefined) free += 1
    for (let age = free; age > 0; age -= 1) await disk.rename(pathOf(age - 1), pathOf(age))
  }
}

async function endsTorn(file: DiskFile, sizeBytes: number): Promise<boolean> {
  if (sizeBytes === 0) return false
  const last = new Uint8Array(1)
  await file.read(last, sizeBytes - 1)
  return last[0] !== LINE_FEED[0]
}
