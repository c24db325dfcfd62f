import type { RecordHeader } from '@ottla/protocol/record'
import type { RecordMetadata } from '../record.ts'
import type { RecordContext } from '../state/state-store.ts'
import type { TaskWork } from './task-work.ts'

type Owner = Pick<TaskWork, 'current'> &
  Pick<RecordContext, 'sourceBytes'> & { readonly origin: RecordMetadata | undefined }

/** The context of whichever record a task is processing. A reader that keeps nothing needs no object for each record. */
export class LiveRecord implements RecordContext {
  readonly #task: Owner

  constructor(task: Owner) {
    this.#task = task
  }

  get timestamp(): number {
    return this.#task.current?.timestamp ?? -1
  }

  get headers(): RecordHeader[] {
    return this.#task.current?.headers ?? []
  }

  get metadata(): RecordMetadata | undefined {
    return this.#task.current && this.#task.origin
  }

  get sourceBytes(): RecordContext['sourceBytes'] {
    return this.#task.current && this.#task.sourceBytes
  }
}
