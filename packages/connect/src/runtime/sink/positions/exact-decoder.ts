import { isDeepStrictEqual } from 'node:util'
import type { ConsumedRecord } from '@ottla/client'
import { DataError } from '@ottla/connect-data'
import type { Gap } from '@ottla/platform/gaps'
import type { SinkRecord } from '../../../record.ts'
import type { Pipeline, Stage } from '../../pipeline.ts'
import { isChangedValue } from '../../task-gaps.ts'

type Decoded = ReturnType<Pipeline['decode']>

/**
 * Rejects a record with a value that a converter has changed, unless the transforms discard that value. To find out, it
 * decodes the record again with another value in that place, and compares the results.
 */
export class ExactDecoder {
  readonly #pipeline: Pipeline
  #loss: { readonly problem: string; readonly stage: Stage } | undefined
  #isSecondPass = false

  /** `onOtherLoss` gets the gaps that do not reject a record, such as a dropped field. */
  constructor(pipeline: Pipeline, onOtherLoss: (loss: Gap) => void) {
    this.#pipeline = pipeline
    pipeline.watchConverters(
      (loss, alter) => (isChangedValue(loss) ? this.#onLoss(loss, alter) : onOtherLoss(loss)),
      true,
    )
  }

  #onLoss({ subject, detail }: Gap, alter?: () => void): void {
    const problem = detail ?? `the value of ${subject} does not fit its type`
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
