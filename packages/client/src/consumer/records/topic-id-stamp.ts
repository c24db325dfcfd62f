/** A constructor that returns its argument makes a subclass add its fields to that object. */
class Existing {
  constructor(target: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is the purpose of the class
    return target
  }
}

/**
 * Stores the id of a record's topic in a private field of the record, because the application may commit it after the
 * topic was created again. The record stays a plain object, and the field costs far less than a `WeakMap` entry.
 */
export class TopicIdStamp extends Existing {
  readonly #topicId: string

  private constructor(record: object, topicId: string) {
    super(record)
    this.#topicId = topicId
  }

  static add(record: object, topicId: string): void {
    new TopicIdStamp(record, topicId)
  }

  /** Returns `undefined` for any other object, including a copy of a record. */
  static read(record: object): string | undefined {
    return #topicId in record ? record.#topicId : undefined
  }
}
