/** Keeps the first `lengthMax` UTF-16 code units of a longer string and appends `...`. It never splits a surrogate pair. */
export function shorten(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax).replace(/[\ud800-\udbff]$/, '')}...` : text
}
