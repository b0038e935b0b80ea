using System.Security.Cryptography;

namespace Membership.Source.Tests;

/// <summary>
/// The golden data of a release stands for programs and folders that exist. It never changes, except that calls between replicas are
/// deleted once no supported release makes them.
/// </summary>
public sealed class ReleasedDataTests
{
    private static readonly Dictionary<string, string> Checksums = new()
    {
        ["0.4.0/commands.txt"] = "7948d9d4ee0ef3806edd7188b039667c0e97a37c1cb61107aac44420f27dff8e",
        ["0.4.0/folders.tar.br"] = "fb600df0be8d15b519038a4315f0ec7a8eb96a1a089af5ef630a56c9813d8fee",
        ["0.4.0/proposal-hashes.txt"] = "fbfe419d0b6337c2b18698bf7845bc20b7e9cdacb16524f73ddbfde3a1e97855",
        ["0.5.0/commands.txt"] = "8cacb983ea42f570f563f2354ebc3d1244bf33edd945141123b220e64b55ee3b",
        ["0.5.0/folders.tar.br"] = "6cbc516b966c64d37ced5125a78087ba2792918ab21b70f2cdc46b2cc966f0d1",
        ["0.6.0/commands.txt"] = "a7c5244d4602a9df658979b77d52c20ffe02fd5d6af6cf8887dd5db491c2be91",
        ["0.6.0/folders.tar.br"] = "896b697bdf4089cf7c055f826b61693b985e7e5045f32f01227079d09235397e",
        ["0.6.0/proposal-hashes.txt"] = "6bb75c16125536ae3443dd80d8ddedc2487eebed9fcd8e4b9e4b551ec0e49b37",
        ["0.6.1/folders.tar.br"] = "66284899c1bc8d7c790d169a3fa41bcf5f57a84c61d47d99a72b4f5819abb477",
        ["0.7.0/commands.txt"] = "638358b72de45d38711f1b42cea5ecebe0bd555f0a4f3ea3152b9b0443ff7224",
        ["0.7.0/folders.tar.br"] = "a2a772acdeaf6fd80506853ffa498ab9b380f17b8f4bff3305aa1f7ac1f248b8",
        ["0.7.0/proposal-hashes.txt"] = "a8ea6a34ce8525579cb9ee07f478ff13aa0f714225f9fe00fdb39a5bd8ccf863",
        ["0.8.0/commands.txt"] = "aa92b7142ef91e0a75ec226e042ad9bcdedd24bca33a52671725bf28e640ae81",
        ["0.8.0/folders.tar.br"] = "1b1c75da5593f66d9defe4afbc4c07e41d57c087ea4705228a2520f2a3ccd5f3",
        ["0.8.0/proposal-hashes.txt"] = "96cd6ef94e632a0bcf8f6cb05ddad3c9944228e5b998a33e1699a69b1a9574f3",
        ["0.9.0/folders.tar.br"] = "744e69cbcd63c212b0887ea8aebe062af083b819c9d5866598ce38fe31defbb0",
        ["1.0.0-rc.1/folders.tar.br"] = "63fcbe75b2fd01545f4645cd934ef05f271d50d77ddda3e5e25056b80f779a6d",
        ["1.0.0/folders.tar.br"] = "84c49dcd11e11530a9f812738144af844e589be4a267001a6164fac4d8e621d8",
        ["1.1.0/folders.tar.br"] = "bd95de6e83fc1e8f2e144adda9d103e87ed29e486511abb7d55c998d5d1c67cb",
        ["2.0.0/commands.txt"] = "319302a0d89db486143f6111f246e7031be156b012898b0c46928f56ad3b7577",
        ["2.0.0/fleet.backup"] = "8952d945e678b52c2d93bcf6c6f5c5b48f02ef89e99b471192d9251669287d54",
        ["2.0.0/folders.tar.br"] = "f9967b4ef6640edcb06c248a8ceb8f009a3299d13156803b1a74fb4352845186",
        ["2.0.0/proposal-hashes.txt"] = "39d06b7c1440c08aebed98cd81c017f43c305d9e9ebbdb918ec0b4a9877df398",
    };

    [Fact]
    public void The_golden_files_of_releases_are_unchanged()
    {
        var folder = Path.Combine(SourceTree.Root, "tests", "Golden");
        var inWork = typeof(ReleasedDataTests).Assembly.GetName().Version!.ToString(3);
        var files = Directory.GetDirectories(folder).Where(release => Path.GetFileName(release) != inWork).SelectMany(Directory.GetFiles)
            .Where(file => Path.GetFileName(file) != "peer-calls.txt");
        Assert.Equal(
            Checksums,
            files.ToDictionary(file => Path.GetRelativePath(folder, file).Replace('\\', '/'), file => Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file)))));
    }
}
