/** Whether an object keeps its content outside its properties, so that an encoder would write it as empty. */
export function hasHiddenContent(value: object): boolean {
  if (value.constructor === Object) return false
  const tag = Object.prototype.toString.call(value)
  return /^\[object (?:Date|Map|Set|Promise|ArrayBuffer|Headers|URLSearchParams)]$/.test(tag)
}
