//! The memory of the program, as its host sees it.

/// The linear memory of a WebAssembly program. Beyond its end there is nothing to read, and writes
/// have no effect: a wrong address harms only the program itself.
pub trait Memory {
    /// Its size in bytes.
    fn size(&self) -> u64;

    /// Appends `length` bytes from `at` to `bytes`, or as many as there are.
    fn read(&self, at: u32, length: u32, bytes: &mut Vec<u8>);

    /// Writes `bytes` to `at`.
    fn write(&mut self, at: u32, bytes: &[u8]);

    /// The little-endian number at `at`; 0 beyond the end.
    fn read_u32(&self, at: u32) -> u32;

    /// Writes a little-endian number.
    fn write_u32(&mut self, at: u32, value: u32) {
        self.write(at, &value.to_le_bytes());
    }

    /// Writes a little-endian number.
    fn write_u64(&mut self, at: u32, value: u64) {
        self.write(at, &value.to_le_bytes());
    }
}

#[cfg(test)]
impl Memory for Vec<u8> {
    fn size(&self) -> u64 {
        self.len() as u64
    }

    fn read(&self, at: u32, length: u32, bytes: &mut Vec<u8>) {
        bytes.extend(self.iter().skip(at as usize).take(length as usize));
    }

    fn write(&mut self, at: u32, bytes: &[u8]) {
        for (at, byte) in (at as usize..).zip(bytes) {
            if let Some(place) = self.get_mut(at) {
                *place = *byte;
            }
        }
    }

    fn read_u32(&self, at: u32) -> u32 {
        let mut bytes = Vec::new();
        self.read(at, 4, &mut bytes);
        bytes.try_into().map_or(0, u32::from_le_bytes)
    }
}
