/** The numeric fields of Java's date patterns, in the zone of the machine. Text in single quotes stays. */
export function dateText(ms: number, pattern: string): string {
  const date = new Date(ms)
  const fields: Record<string, number> = {
    y: date.getFullYear(),
    M: date.getMonth() + 1,
    d: date.getDate(),
    H: date.getHours(),
    m: date.getMinutes(),
    s: date.getSeconds(),
    S: date.getMilliseconds(),
  }
  return pattern.replace(/'([^']*)'|([yMdHmsS])\2*/g, (run, quoted: string | undefined, letter: string) => {
    return quoted ?? String(run === 'yy' ? fields.y! % 100 : fields[letter]).padStart(run.length, '0')
  })
}
