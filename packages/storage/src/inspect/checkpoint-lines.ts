/**
 * A text checkpoint file parsed for inspection: its valid lines, and the problem with the first invalid line. See
 * checkpoint-files.md and leader-epoch-checkpoint.md in docs/formats.
 */
export interface CheckpointLines {
  readonly rows: readonly Readonly<Record<string, string | bigint>>[]
  /** The first problem found, with its 1-based line number. */
  readonly damage: string | undefined
}

export function offsetCheckpointLines(text: string): CheckpointLines {
  return linesOf(text, /^(\S+) (\d+) (-?\d+)$/, ([, topic, partition, offset]) => ({
    topic: topic!,
    partition: BigInt(partition!),
    offset: BigInt(offset!),
  }))
}

export function epochCheckpointLines(text: string): CheckpointLines {
  return linesOf(text, /^(\d+) (\d+)$/, ([, epoch, startOffset]) => ({
    epoch: BigInt(epoch!),
    startOffset: BigInt(startOffset!),
  }))
}

function linesOf(
  text: string,
  form: RegExp,
  rowOf: (match: RegExpExecArray) => Readonly<Record<string, string | bigint>>,
): CheckpointLines {
  const lines = text.split('\n')
  if (lines.at(-1) === '') lines.pop()
  if (lines[0] !== '0') return { rows: [], damage: `line 1: version ${JSON.stringify(lines[0] ?? '')} is unknown` }
  if (!/^\d+$/.test(lines[1] ?? '')) return { rows: [], damage: 'line 2: the entry count is missing' }
  const rows = []
  for (const [index, line] of lines.slice(2).entries()) {
    const match = form.exec(line)
    if (match === null) return { rows, damage: `line ${index + 3}: ${JSON.stringify(line)} is not a valid entry` }
    rows.push(rowOf(match))
  }
  const count = Number(lines[1])
  const damage =
    count === rows.length ? undefined : `line 2: the entry count is ${count}, but the file has ${rows.length} entries`
  return { rows, damage }
}
