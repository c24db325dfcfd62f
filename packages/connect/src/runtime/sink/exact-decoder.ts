import { isDeepStrictEqual } from 'node:util'
import type { ConsumedRecord } from '@ottla/client'
import { DataError } from '@ottla/connect-data'
import { formatGap, type Gap } from '@ottla/platform/gaps'
import type { SinkRecord } from '../../record.ts'
import type { Pipeline, Stage } from '../pipeline.ts'

type Decoded = ReturnType<Pipeline['decode']>

/**
 * Rejects a record with a value that a converter has changed, unless the transforms discard that value. To find out, it
 * decodes the record again with another value in that place, and compares the results.
 */
export class ExactDecoder {
  readonly #pipeline: Pipeline
  #loss: { readonly problem: string; readonly stage: Stage } | undefined
  #isSecondPass = false

  constructor(pipeline: Pipeline) {
    this.#pipeline = pipeline
  }

  readonly onLoss = (loss: Gap | string, alter?: () => void): void => {
    const problem = typeof loss === 'string' ? loss : formatGap(loss)
    if (alter === undefined || !this.#pipeline.hasTransforms) throw new DataError(problem)
    this.#loss ??= { problem, stage: this.#pipeline.stage }
    if (this.#isSecondPass) alter()
  }

  /** Calls must not overlap. */
  decode(raw: ConsumedRecord): Decoded {
    this.#loss = undefined
    const decoded = this.#pipeline.decode(raw)
    return decoded instanceof Promise || this.#loss !== undefined ? this.#check(raw, decoded) : decoded
  }

  async #check(raw: ConsumedRecord, decoded: Decoded): Promise<SinkRecord | null> {
    const record = await decoded
    const loss = this.#loss
    if (loss === undefined) return record
    this.#isSecondPass = true
    try {
      if (isDeepStrictEqual(record, await this.#pipeline.decode(raw))) return record
    } catch (error) {
      // A transform that rejects the other value has used it.
      if (!(error instanceof DataError)) throw error
    } finally {
      this.#isSecondPass = false
    }
    this.#pipeline.stage = loss.stage
    throw new DataError(loss.problem)
  }
}
