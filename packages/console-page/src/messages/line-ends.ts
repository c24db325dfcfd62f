/**
 * Restores the original line endings of a text that was edited in a `<textarea>`, which turns them all into LF.
 * Unchanged lines at the start and at the end keep their own endings. The lines between them get the first line ending
 * of the original.
 */
export function restoreLineEnds(edited: string, original: string): string {
  if (!original.includes('\r')) return edited
  const split = (text: string) => text.match(/[^\r\n]*(\r\n|\r|\n)|[^\r\n]+/g) ?? []
  const [before, after] = [split(original), split(edited)]
  const isSame = (index: number) => before.at(index)?.replace(/\r\n?$/, '\n') === after.at(index)
  const shorter = Math.min(before.length, after.length)
  let [head, tail] = [0, 0]
  while (head < shorter && isSame(head)) head += 1
  while (head + tail < shorter && isSame(-1 - tail)) tail += 1
  const [lineEnd] = /\r\n|\r|\n/.exec(original)!
  const changed = after.slice(head, after.length - tail).map((line) => line.replace('\n', lineEnd))
  return [...before.slice(0, head), ...changed, ...before.slice(before.length - tail)].join('')
}
