// Prints the outcome of one check, as `checks_of` in harness.bash counts it.
export async function check(name, work) {
  try {
    console.log(`ok ${name}${(await work()) ?? ''}`)
  } catch (error) {
    console.log(`FAILED ${name}\n${error.message}`)
  }
}
