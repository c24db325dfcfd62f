type Names = Readonly<
  Record<`topic.${'prefix' | 'delimiter' | 'naming.strategy' | 'heartbeat.prefix' | 'transaction'}`, string>
>

/** Returns the topics of a capture connector: those of its tables, schema changes, signals, transactions and heartbeats. */
export function listCaptureTopics(settings: Names): string[] | undefined {
  if (/Regex|Unicode/.test(settings['topic.naming.strategy'])) return undefined
  const prefix = settings['topic.prefix']
  const names = [
    [prefix, '*', '*'],
    [prefix],
    [`${prefix}-signal`],
    [prefix, settings['topic.transaction']],
    [settings['topic.heartbeat.prefix'], prefix],
  ]
  return names.map((parts) => parts.join(settings['topic.delimiter']))
}
