import { type S3Bucket, UploadGoneError } from './bucket.ts'

interface Target {
  readonly key: string
  /** The key to use if `key` has the records of an earlier topic, of which the worker knows nothing. */
  readonly spareKey: string
  readonly firstRecordMs: number
}

/** Uploads one object, which is not visible before `complete`. Each step can be retried after an error. */
export class Upload {
  readonly #target: Target
  #key: string | undefined
  readonly #bucket: S3Bucket
  readonly #partBytes: number
  readonly #etags: string[] = []
  #chunks: Uint8Array[] = []
  #size = 0
  #sentBytes = 0
  #id: string | undefined
  #isComplete = false

  constructor(bucket: S3Bucket, target: Target, partBytes: number) {
    this.#bucket = bucket
    this.#target = target
    this.#partBytes = partBytes
  }

  get key(): string {
    return this.#key ?? this.#target.key
  }

  get hasFullPart(): boolean {
    return this.#size >= this.#partBytes
  }

  write(bytes: Uint8Array): void {
    this.#chunks.push(bytes)
    this.#size += bytes.length
  }

  async sendFullParts(): Promise<void> {
    while (this.hasFullPart) await this.#sendPart()
  }

  async complete(): Promise<void> {
    if (this.#isComplete) return
    await this.sendFullParts()
    if (this.#id !== undefined && this.#size > 0) await this.#sendPart()
    if (this.#id === undefined)
      await this.#bucket.put(await this.#chooseKey(), Buffer.concat(this.#chunks), this.#target.firstRecordMs)
    else await this.#completeParts(this.#id)
    this.#isComplete = true
    this.#chunks = []
  }

  /** Throws if `complete` would overwrite more records, which another task has stored since `openedAtMs`. */
  async checkCurrent(openedAtMs: number): Promise<void> {
    if (await this.#bucket.holdsMore(await this.#chooseKey(), this.#sentBytes + this.#size, openedAtMs))
      throw new UploadGoneError(`another task has written ${this.key}`)
  }

  async abort(): Promise<void> {
    if (this.#id !== undefined && !this.#isComplete) await this.#bucket.abort(this.key, this.#id)
  }

  async #chooseKey(): Promise<string> {
    const { key, spareKey, firstRecordMs } = this.#target
    // Records without timestamps cannot be told apart.
    this.#key ??= firstRecordMs > 0 && (await this.#bucket.holdsOtherRecords(key, firstRecordMs)) ? spareKey : key
    return this.#key
  }

  /**
   * Sends one part of exactly the part size, or the remainder. Some stores require all parts except the last to have
   * the same size.
   */
  async #sendPart(): Promise<void> {
    const bytes = Buffer.concat(this.#chunks)
    const part = bytes.subarray(0, this.#partBytes)
    this.#id ??= await this.#bucket.begin(await this.#chooseKey(), this.#target.firstRecordMs)
    this.#etags.push(await this.#bucket.putPart(this.key, this.#id, this.#etags.length + 1, part))
    this.#chunks = [Buffer.from(bytes.subarray(part.length))]
    this.#size -= part.length
    this.#sentBytes += part.length
  }

  /** If the response to a completion is lost, the retry finds no upload although the object exists. */
  async #completeParts(id: string): Promise<void> {
    try {
      await this.#bucket.complete(this.key, id, this.#etags)
    } catch (error) {
      const expected = { sizeBytes: this.#sentBytes, partCount: this.#etags.length }
      if (!(error instanceof UploadGoneError && (await this.#bucket.hasObject(this.key, expected)))) throw error
    }
  }
}
