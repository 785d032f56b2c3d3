//! Host access to the program's memory.

/// The linear memory of a WebAssembly program. Out-of-bounds reads return nothing and out-of-bounds
/// writes are ignored, so a bad address cannot affect the host.
pub trait Memory {
    /// The size in bytes.
    fn size(&self) -> u64;

    /// Appends up to `length` bytes starting at address `at` to `bytes`.
    fn read(&self, at: u32, length: u32, bytes: &mut Vec<u8>);

    /// Writes `bytes` at address `at`.
    fn write(&mut self, at: u32, bytes: &[u8]);

    /// Reads a little-endian `u32`, or returns 0 if it is out of bounds.
    fn read_u32(&self, at: u32) -> u32;

    /// Writes a little-endian `u32`.
    fn write_u32(&mut self, at: u32, value: u32) {
        self.write(at, &value.to_le_bytes());
    }

    /// Writes a little-endian `u64`.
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
