import type { SinkRecord, TaskContext } from '@ottla/connect'

/** Reports a binary key that was read as a string. Invalid UTF-8 becomes U+FFFD, so different keys become equal. */
export function checkKey(context: TaskContext, { key, originalTopic }: SinkRecord): void {
  if (typeof key === 'string' && key.includes('\ufffd'))
    context.reportGap?.({
      code: 'KEYS_COLLIDE',
      subject: originalTopic,
      detail: `keys of ${originalTopic} are not UTF-8, so different keys can overwrite each other`,
      remedy: 'Set a key.converter for their format, and rebuild the copy',
    })
}
