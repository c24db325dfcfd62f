/** Floats as Java prints them: `1.0`, `1.0E7`, `NaN`. The bytes of converters, and texts that transforms make, have them so. */

export function float64Text(value: number): string {
  if (!Number.isFinite(value)) return String(value)
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const size = Math.abs(value)
  // JavaScript and Java differ here in whole numbers alone.
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value)
  const [digits, exponent] = partsOf(value.toExponential())
  if (digits.length > 1) return javaText(value, digits, exponent)
  // Java takes the nearest number of two digits where one digit would do: 4.9E-324, and not 5E-324.
  const two = value.toExponential(1)
  return Number(two) === value ? javaText(value, ...partsOf(two)) : javaText(value, digits, exponent)
}

export function float32Text(value: number): string {
  if (!Number.isFinite(value)) return String(value)
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  for (let digitCount = 2; ; digitCount++) {
    const text = value.toExponential(digitCount - 1)
    if (digitCount === 9 || Math.fround(Number(text)) === value) return javaText(value, ...partsOf(text))
  }
}

function partsOf(text: string): [digits: string, exponent: number] {
  const [mantissa = '', exponent] = text.replace(/^-/, '').split('e')
  return [mantissa.replace('.', '').replace(/0+$/, '') || '0', Number(exponent)]
}

function javaText(value: number, digits: string, exponent: number): string {
  const sign = value < 0 ? '-' : ''
  const size = Math.abs(value)
  if (size < 1e-3 || size >= 1e7) return `${sign}${digits[0]}.${digits.slice(1) || '0'}E${exponent}`
  if (exponent < 0) return `${sign}0.${'0'.repeat(-exponent - 1)}${digits}`
  const whole = digits.slice(0, exponent + 1).padEnd(exponent + 1, '0')
  return `${sign}${whole}.${digits.slice(exponent + 1) || '0'}`
}
