/** Something that the operator must know about a migration. */
export interface Finding {
  /**
   * An `obstacle` stops the migration. A `loss` is something that cannot be carried over, and stops the migration
   * unless the operator accepts it. A `note` is only reported.
   */
  readonly kind: 'obstacle' | 'loss' | 'note'
  /** The topic, broker, znode or file that the finding is about. */
  readonly subject: string
  readonly detail: string
}

/** Collects findings, so that one run reports all of them. */
export class Findings {
  readonly all: Finding[] = []

  obstacle(subject: string, detail: string): void {
    this.all.push({ kind: 'obstacle', subject, detail })
  }

  loss(subject: string, detail: string): void {
    this.all.push({ kind: 'loss', subject, detail })
  }

  note(subject: string, detail: string): void {
    this.all.push({ kind: 'note', subject, detail })
  }
}

/** A failure that prevents planning, such as an unreachable ZooKeeper. Its message is meant for the operator. */
export class MigrationError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'MigrationError'
  }
}
