// Answers each line "DIRECTORY tab ENVIRONMENT" with a line of JSON: the values that .NET loads, or why it refuses.
#:sdk Microsoft.NET.Sdk.Web
// These two would need a package from NuGet, or leave a compiler running.
#:property PublishAot=false
#:property UseSharedCompilation=false

using System.Text.Json;
using Microsoft.Extensions.Configuration.Json;

while (Console.ReadLine() is string line)
{
    var fields = line.Split('\t');
    try
    {
        Console.WriteLine(JsonSerializer.Serialize(new { values = Values(fields[0], fields[1]) }));
    }
    catch (InvalidDataException error)
    {
        Console.WriteLine(JsonSerializer.Serialize(new { refusal = error.GetBaseException().Message }));
    }
}

static Dictionary<string, string?> Values(string directory, string environment)
{
    // The host chooses the files, as it does for an application.
    var host = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings
    {
        ContentRootPath = directory,
        EnvironmentName = environment,
        Args = ["--hostBuilder:reloadConfigOnChange=false"],
    });
    using var all = host.Configuration;
    var files = ((IConfigurationRoot)all).Providers.Where(provider => provider is JsonConfigurationProvider);
    return new ConfigurationRoot([.. files]).AsEnumerable().ToDictionary();
}
